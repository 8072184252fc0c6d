import { createMasking } from '../masking.ts';
import type { Disclosure } from './disclose.ts';
import { type Json, same } from './json.ts';
import { countIn, flagIn, isThere, itemsIn, membersIn, type Place, textOf, token, under, unreadable, whole } from './place.ts';
import { corruptNote, differsIn, drifted, isCustom, markState, outputsOf, type PulumiResource, plainly, refreshHint, resourceAt, unread } from './pulumi.ts';
import { type DriftReading, type Finding, type ReaderContext, readingOf } from './reading.ts';

/**
 * Reads the single-document form of `pulumi refresh --preview-only --json`. Drifted resources can appear there with two equal states and show
 * only in the summary counts. A step therefore counts as in sync only if the counts match the steps; otherwise it is `not-observed`. Prefer
 * the event stream, which identifies each resource.
 * Tested against Pulumi 3.259 recordings. Named paths, diagnostics, `import`, `read` and `discard-replaced` are tested with examples built
 * from `display.PreviewDigest`.
 * @throws UnreadableError
 */
export function readPulumiDocument(document: Json, context: ReaderContext): DriftReading {
  const root = whole(document);
  const steps = itemsIn(under(root, 'steps'));
  const masking = createMasking();
  for (const step of steps) for (const side of ['oldState', 'newState']) markState(under(step, side), masking);
  const seen = new Set<string>();
  const ends = steps.map((step) => endOf(step, seen, context));
  if (ends.length > 0 && !ends.some(({ op }) => op === 'refresh')) {
    throw unreadable(under(root, 'steps'), 'no step is a refresh, and a preview or update does not describe live resources');
  }
  const { findings, notes: told } = judged(ends, countsIn(root, ends), complaintsIn(root));
  const notes = flagIn(under(root, 'maybeCorrupt')) ? [...told, corruptNote] : told;
  const evidence = { tool: 'pulumi', command: 'pulumi refresh --preview-only --json' };
  return readingOf(findings, { engine: 'pulumi', read: 'refresh', evidence, masking, notes }, context);
}

interface End {
  readonly op: 'refresh' | 'delete';
  readonly resource: PulumiResource;
  readonly custom: boolean;
  /** The finding that the step alone supports. Undefined if both states are equal. */
  readonly shown: Finding | undefined;
}

function endOf(step: Place, seen: Set<string>, disclosure: Disclosure): End {
  const op = textOf(under(step, 'op'), token, 'an operation');
  const resource = resourceAt(under(step, 'urn'));
  if (seen.has(resource.urn)) throw unreadable(under(step, 'urn'), 'duplicate step for one resource', refreshHint);
  seen.add(resource.urn);
  const [old, now] = [under(step, 'oldState'), under(step, 'newState')];
  const custom = isCustom(old) || isCustom(now);
  if (op === 'delete') return { op, resource, custom, shown: plainly(resource, 'missing', op) };
  if (op !== 'refresh') throw unreadable(under(step, 'op'), 'expected a refresh or delete step', refreshHint);
  if (!isThere(now)) return { op, resource, custom, shown: plainly(resource, 'missing', op) };
  const named = [under(step, 'detailedDiff'), under(step, 'diffReasons')] as const;
  const differs = isThere(old) && same(outputsOf(old), outputsOf(now)) && !named.some(isThere) ? [] : differsIn(old, now, named);
  return { op, resource, custom, shown: differs.length === 0 ? undefined : drifted(resource, differs, disclosure) };
}

interface Counts {
  readonly update: number;
  readonly delete: number;
  readonly all: number;
}

function countsIn(root: Place, ends: readonly End[]): Counts {
  const summary = under(root, 'changeSummary');
  if (!isThere(summary) && ends.length > 0) throw unreadable(summary, 'the refresh summary is missing');
  const counts = new Map(membersIn(summary).map(([op, count]) => [op, countIn(count)]));
  for (const op of counts.keys())
    if (!['same', 'update', 'delete', 'refresh'].includes(op)) throw unreadable(summary, 'a refresh summary may only count same, update and delete');
  return { update: counts.get('update') ?? 0, delete: counts.get('delete') ?? 0, all: [...counts.values()].reduce((sum, count) => sum + count, 0) };
}

/** Returns the URNs that have an error. Error messages are ignored because they may contain secrets. */
function complaintsIn(root: Place): Set<unknown> {
  const errors = itemsIn(under(root, 'diagnostics')).filter((one) => under(one, 'severity').value === 'error');
  return new Set(errors.map((one) => under(one, 'urn').value));
}

const hidden = 'The summary counts more changes than the document identifies. Use the event stream to see which resources changed.';
const uncounted = 'The refresh ended early, and the document does not show which resources were read.';

function judged(ends: readonly End[], counts: Counts, complaints: ReadonlySet<unknown>): { findings: Finding[]; notes: string[] } {
  const failed = ends.filter(({ resource, shown }) => shown === undefined && complaints.has(resource.urn));
  const of = (status: string): number => ends.filter(({ shown }) => shown?.status === status).length;
  const moreChanged = counts.update > of('drifted') || counts.delete > of('missing');
  const fewerRead = counts.all < ends.length - failed.length;
  const findings = ends.map((end): Finding => {
    if (end.shown !== undefined) return end.shown;
    if (failed.includes(end)) return unread(end.resource, 'read-failed', 'Pulumi could not read this resource.');
    // Components and the root stack exist only in the state, so they cannot drift.
    if (fewerRead && end.custom) return unread(end.resource, 'read-failed', uncounted);
    return moreChanged && end.custom ? unread(end.resource, 'cannot-read', hidden) : plainly(end.resource, 'in-sync', end.op);
  });
  return {
    findings,
    notes: [...(moreChanged ? [hidden] : []), ...(fewerRead || failed.length > 0 ? ['The refresh failed. The remaining resources were not observed.'] : [])],
  };
}
