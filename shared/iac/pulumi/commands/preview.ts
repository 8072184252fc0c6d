import { inputBytes, UnreadableError } from '../../../json/input-bytes.ts';
import { type Json, jsonEquals } from '../../../json/json-value.ts';
import type { StackChange } from '../../../model/iac/tool-work.ts';
import { changesOf, type DisplayOptions, rootType } from './change.ts';
import { type PulumiMessage, type PulumiStep, parsePulumiEvent, type Summary } from './event.ts';
import { splitJsonValues } from './json-splitter.ts';
import { type PlannedDiff, plannedDiffs, rotatedSecrets, withStateWrites } from './state-writes.ts';

export interface Preview {
  readonly changes: readonly StackChange[];
  /** Raw steps, for comparison with the update. They contain values and must not leave the job. */
  readonly steps: readonly PulumiStep[];
  /** The root resource's last step, which has the planned stack outputs. */
  readonly rootEnd: PulumiStep | undefined;
}

/** The parsed output of a successful or failed preview. */
export interface PreviewOutput {
  readonly steps: readonly PulumiStep[];
  readonly rootEnd: PulumiStep | undefined;
  /** The resources that the preview's own refresh found edited or deleted. */
  readonly drifted: ReadonlySet<string>;
  readonly messages: readonly PulumiMessage[];
  readonly summary: Summary | undefined;
}

/**
 * Parses the events or the single document of `pulumi preview` or `pulumi destroy --preview-only`. Skips refresh steps.
 * @throws UnreadableError
 */
export function parsePreviewOutput(output: Uint8Array): PreviewOutput {
  const begun: PulumiStep[] = [];
  const messages: PulumiMessage[] = [];
  const [refreshing, drifted] = [new Set<string>(), new Set<string>()];
  let rootEnd: PulumiStep | undefined;
  let summary: Summary | undefined;
  for (const value of splitJsonValues(inputBytes(output))) take(value);

  function take(value: Json): void {
    const event = parsePulumiEvent(value);
    if (event?.kind === 'document') {
      begun.push(...event.steps.filter(({ op }) => op !== 'refresh'));
      messages.push(...event.messages);
      summary = event.summary;
    } else if (event?.kind === 'begun') {
      if (event.step.op === 'refresh') refreshing.add(event.step.urn);
      else begun.push(event.step);
    } else if (event?.kind === 'ended') {
      const refreshed = refreshing.delete(event.step.urn);
      if (refreshed && wasEdited(event.step)) drifted.add(event.step.urn);
      if (!refreshed && event.step.type === rootType) rootEnd = event.step;
    } else if (event?.kind === 'message') messages.push(event.message);
    else if (event?.kind === 'summary') {
      if (summary !== undefined) throw new UnreadableError('duplicate summary');
      summary = event.summary;
    }
  }

  return { steps: begun, rootEnd, drifted, messages, summary };
}

/** Whether a refresh step found a resource deleted or an input changed. Other outputs are computed, and may change by themselves. */
const wasEdited = ({ old, now }: PulumiStep): boolean =>
  !now ||
  Object.keys({ ...old?.inputs, ...now.inputs }).some((name) => !jsonEquals(old?.outputs[name], now.outputs[name]));

/** What a preview of an update writes beside its events. */
export interface PreviewDetails {
  /** The output of `--json --show-sames`. */
  readonly document?: PreviewOutput | undefined;
  readonly savedPlan?: Json | undefined;
}

/**
 * Validates a successful preview and extracts its changes.
 * @throws UnreadableError for a missing summary, missing events or an unknown operation.
 */
export function buildPreview(
  output: PreviewOutput,
  display: DisplayOptions,
  { document, savedPlan }: PreviewDetails = {},
): Preview {
  const { summary } = output;
  if (summary === undefined) throw new UnreadableError('the output is truncated and has no summary');
  if (summary.failed) throw new UnreadableError('the summary reports a failure');
  if (summary.corrupt) throw new UnreadableError('Pulumi reports that its state may be corrupt');
  const diffs = savedPlan === undefined ? new Map<string, PlannedDiff>() : plannedDiffs(savedPlan);
  for (const { steps } of document ? [output, document] : [output])
    for (const [op, count] of summary.counts)
      if (!uncounted.has(op) && count > steps.filter((step) => step.op === op).length)
        throw new UnreadableError('the summary counts more changes than the events contain');
  const steps = withStateWrites(output.steps, document?.steps, diffs);
  const root = output.rootEnd;
  const rootEnd = root && {
    ...root,
    rotated: rotatedSecrets(diffs.get(root.urn)?.outputs, root.old?.outputs, root.now?.outputs),
  };
  return { changes: changesOf(steps, rootEnd, display), steps, rootEnd };
}

/** Operations that the summary counts but a document does not list. */
const uncounted: ReadonlySet<string> = new Set(['same', 'refresh', 'read', 'read-replacement']);
