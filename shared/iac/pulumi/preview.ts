import { inputBytes } from '../../json/input-bytes.ts';
import { childNode, itemsIn, mapIn, membersIn, rootNode, textOf, tokenPattern } from '../../json/json-node.ts';
import type { Json, JsonMap } from '../../json/json-value.ts';
import { UnreadableError } from '../../json/unreadable.ts';
import type { StackChange } from '../../model/iac/tool-work.ts';
import { changesOf, type DisplayOptions, rootType } from './change.ts';
import { type PulumiMessage, type PulumiStep, parsePulumiEvent, type Summary } from './event.ts';
import { splitJsonValues } from './json-splitter.ts';

export interface Preview {
  readonly changes: readonly StackChange[];
  /** Raw steps, for comparison with the update. They contain values and must not leave the job. */
  readonly steps: readonly PulumiStep[];
  /** The planned stack outputs, if the preview reports them. */
  readonly outputs: JsonMap | undefined;
}

/** The parsed output of a successful or failed preview. */
export interface PreviewOutput {
  readonly steps: readonly PulumiStep[];
  readonly rootEnd: PulumiStep | undefined;
  readonly messages: readonly PulumiMessage[];
  readonly summary: Summary | undefined;
  /** The output was a single document, which omits the steps of replacements. */
  readonly document: boolean;
}

/**
 * Parses `pulumi preview --json` or `pulumi destroy --preview-only --json`, as an event stream or as the single document that older versions
 * print. Skips refresh steps. Tested against Pulumi 3.259 recordings.
 * @throws UnreadableError
 */
export function parsePreviewOutput(output: Uint8Array): PreviewOutput {
  const begun: PulumiStep[] = [];
  const messages: PulumiMessage[] = [];
  const refreshing = new Set<string>();
  let [rootEnd, summary, document]: [PulumiStep | undefined, Summary | undefined, boolean] = [
    undefined,
    undefined,
    false,
  ];
  for (const value of splitJsonValues(inputBytes(output))) take(value);

  function take(value: Json): void {
    const event = parsePulumiEvent(value);
    if (event?.kind === 'document') {
      begun.push(...event.steps.filter(({ op }) => op !== 'refresh'));
      messages.push(...event.messages);
      summary = event.summary;
      document = true;
    } else if (event?.kind === 'begun') {
      if (event.step.op === 'refresh') refreshing.add(event.step.urn);
      else begun.push(event.step);
    } else if (event?.kind === 'ended') {
      const refreshed = refreshing.delete(event.step.urn);
      if (!refreshed && event.step.type === rootType) rootEnd = event.step;
    } else if (event?.kind === 'message') messages.push(event.message);
    else if (event?.kind === 'summary') {
      if (summary !== undefined) throw new UnreadableError('duplicate summary');
      summary = event.summary;
    }
  }

  return { steps: begun, rootEnd, messages, summary, document };
}

/**
 * Validates a successful preview and extracts its changes.
 * @param saved the saved plan, which supplies the replacement order that a document omits.
 * @throws UnreadableError for a missing summary, missing events or an unknown operation.
 */
export function buildPreview(output: PreviewOutput, display: DisplayOptions, saved?: Json): Preview {
  const { summary, rootEnd } = output;
  if (summary === undefined) throw new UnreadableError('the output is truncated and has no summary');
  if (summary.failed) throw new UnreadableError('the summary reports a failure');
  if (summary.corrupt) throw new UnreadableError('Pulumi reports that its state may be corrupt');
  const steps = output.document ? expandReplacements(output.steps, saved) : output.steps;
  for (const [op, count] of summary.counts) {
    const reported = output.steps.filter((step) => step.op === op).length;
    if (!uncounted.has(op) && count > reported)
      throw new UnreadableError('the summary counts more changes than the events contain');
  }
  return { changes: changesOf(steps, rootEnd, display), steps, outputs: rootEnd?.now?.outputs };
}

/** Operations that the summary counts but a document does not list. */
const uncounted: ReadonlySet<string> = new Set(['same', 'refresh', 'read', 'read-replacement']);

/** Adds each replacement's create and delete steps, in the saved plan's order. */
function expandReplacements(steps: readonly PulumiStep[], saved: Json | undefined): PulumiStep[] {
  const plans = saved === undefined ? undefined : savedSteps(saved);
  return steps.flatMap((step) => {
    if (step.op !== 'replace') return [step];
    const parts = plans?.get(step.urn) ?? [];
    return [step, ...parts.filter((op) => op !== 'replace').map((op): PulumiStep => ({ ...step, op }))];
  });
}

/**
 * Returns the operations that a `--save-plan` file allows, by URN. The file holds desired inputs and no live state, so `up --plan` does not
 * detect drift.
 * @throws UnreadableError
 */
function savedSteps(plan: Json): ReadonlyMap<string, readonly string[]> {
  const root = rootNode(plan);
  mapIn(childNode(root, 'manifest'));
  return new Map(
    membersIn(childNode(root, 'resourcePlans')).map(([urn, one]) => [
      urn,
      itemsIn(childNode(one, 'steps')).map((step) => textOf(step, tokenPattern, 'an operation')),
    ]),
  );
}
