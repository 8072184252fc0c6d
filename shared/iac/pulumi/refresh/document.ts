import { createMasking } from '../../../drift/format/masking.ts';
import type { Disclosure } from '../../../drift/readers/parsing/disclose.ts';
import {
  buildReading,
  type DriftReading,
  type Finding,
  type ReaderContext,
} from '../../../drift/readers/parsing/reading.ts';
import {
  childNode,
  flagIn,
  hasValue,
  itemsIn,
  type JsonNode,
  optionalChild,
  rootNode,
  textOf,
  tokenPattern,
  unreadable,
} from '../../../json/json-node.ts';
import { type Json, jsonEquals } from '../../../json/json-value.ts';
import {
  corruptNote,
  differsIn,
  driftedFinding,
  isCustom,
  markState,
  outputsOf,
  type PulumiResource,
  refreshCountsIn,
  refreshFailedNote,
  refreshHint,
  resourceAt,
  simpleFinding,
  unobservedFinding,
} from './findings.ts';

/**
 * Reads the single-document form of `pulumi refresh --preview-only --json`. Drifted resources can appear there with two equal states and show
 * only in the summary counts. A step therefore counts as in sync only if the counts match the steps; otherwise it is `not-observed`. Prefer
 * the event stream, which identifies each resource. Pulumi 3.272 gives an edited resource the step `update`.
 * Tested against Pulumi 3.259 recordings. Named paths, diagnostics, `import`, `read` and `discard-replaced` are tested with examples built
 * from `display.PreviewDigest`.
 * @throws UnreadableError
 */
export function readPulumiDocument(document: Json, context: ReaderContext): DriftReading {
  const root = rootNode(document);
  const steps = itemsIn(childNode(root, 'steps'));
  const masking = createMasking();
  for (const step of steps) for (const state of ['oldState', 'newState']) markState(childNode(step, state), masking);
  const seen = new Set<string>();
  const refreshSteps = steps.map((step) => parseStep(step, seen, context));
  if (refreshSteps.length > 0 && refreshSteps.every(({ op }) => op === 'delete')) {
    throw unreadable(
      childNode(root, 'steps'),
      'no step is a refresh, and a preview or update does not describe live resources',
      refreshHint,
    );
  }
  const { findings, notes: stepNotes } = classifySteps(refreshSteps, countsIn(root, refreshSteps), failedUrnsIn(root));
  const notes = flagIn(childNode(root, 'maybeCorrupt')) ? [...stepNotes, corruptNote] : stepNotes;
  const evidence = { tool: 'pulumi', command: 'pulumi refresh --preview-only --json' };
  return buildReading(findings, { engine: 'pulumi', read: 'refresh', evidence, masking, notes }, context);
}

interface RefreshStep {
  readonly op: 'refresh' | 'update' | 'delete';
  readonly resource: PulumiResource;
  readonly custom: boolean;
  /** The finding that the step alone supports. Undefined if both states are equal. */
  readonly shown: Finding | undefined;
}

function parseStep(step: JsonNode, seen: Set<string>, disclosure: Disclosure): RefreshStep {
  const op = textOf(childNode(step, 'op'), tokenPattern, 'an operation');
  const resource = resourceAt(childNode(step, 'urn'));
  if (seen.has(resource.urn)) throw unreadable(childNode(step, 'urn'), 'duplicate step for one resource', refreshHint);
  seen.add(resource.urn);
  const [old, now] = [childNode(step, 'oldState'), childNode(step, 'newState')];
  const custom = isCustom(old) || isCustom(now);
  if (op === 'delete') return { op, resource, custom, shown: simpleFinding(resource, 'missing', op) };
  const named = [childNode(step, 'detailedDiff'), childNode(step, 'diffReasons')] as const;
  // A preview has `update` steps too, but it has read nothing, so their new state has no outputs.
  if (op === 'update' && hasValue(optionalChild(now, 'outputs')))
    return { op, resource, custom, shown: driftedFinding(resource, differsIn(old, now, named), disclosure) };
  if (op !== 'refresh')
    throw unreadable(
      childNode(step, 'op'),
      'expected a step of a refresh: refresh, update with outputs, or delete',
      refreshHint,
    );
  if (!hasValue(now)) return { op, resource, custom, shown: simpleFinding(resource, 'missing', op) };
  const differs =
    hasValue(old) && jsonEquals(outputsOf(old), outputsOf(now)) && !named.some(hasValue)
      ? []
      : differsIn(old, now, named);
  const shown = differs.length === 0 ? undefined : driftedFinding(resource, differs, disclosure);
  return { op, resource, custom, shown };
}

interface Counts {
  readonly update: number;
  readonly delete: number;
  readonly all: number;
}

function countsIn(root: JsonNode, refreshSteps: readonly RefreshStep[]): Counts {
  const summary = childNode(root, 'changeSummary');
  if (!hasValue(summary) && refreshSteps.length > 0) throw unreadable(summary, 'the refresh summary is missing');
  const counts = refreshCountsIn(summary);
  return {
    update: counts.get('update') ?? 0,
    delete: counts.get('delete') ?? 0,
    all: [...counts.values()].reduce((sum, count) => sum + count, 0),
  };
}

/** Returns the URNs that have an error. Error messages are ignored because they may contain secrets. */
function failedUrnsIn(root: JsonNode): Set<unknown> {
  const errors = itemsIn(childNode(root, 'diagnostics')).filter(
    (node) => childNode(node, 'severity').value === 'error',
  );
  return new Set(errors.map((node) => childNode(node, 'urn').value));
}

const hidden =
  'The summary counts more changes than the document identifies. Use the event stream to see which resources changed.';
const uncounted = 'The refresh ended early, and the document does not show which resources were read.';

function classifySteps(
  refreshSteps: readonly RefreshStep[],
  counts: Counts,
  failedUrns: ReadonlySet<unknown>,
): { findings: Finding[]; notes: string[] } {
  const failed = refreshSteps.filter(({ resource, shown }) => shown === undefined && failedUrns.has(resource.urn));
  const of = (status: string): number => refreshSteps.filter(({ shown }) => shown?.status === status).length;
  const moreChanged = counts.update > of('drifted') || counts.delete > of('missing');
  const fewerRead = counts.all < refreshSteps.length - failed.length;
  const findings = refreshSteps.map((end): Finding => {
    if (end.shown !== undefined) return end.shown;
    if (failed.includes(end))
      return unobservedFinding(end.resource, 'read-failed', 'Pulumi could not read this resource.');
    // Components and the root stack exist only in the state, so they cannot drift.
    if (fewerRead && end.custom) return unobservedFinding(end.resource, 'read-failed', uncounted);
    return moreChanged && end.custom
      ? unobservedFinding(end.resource, 'cannot-read', hidden)
      : simpleFinding(end.resource, 'in-sync', end.op);
  });
  return {
    findings,
    notes: [...(moreChanged ? [hidden] : []), ...(fewerRead || failed.length > 0 ? [refreshFailedNote] : [])],
  };
}
