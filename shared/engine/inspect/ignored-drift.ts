import type { Entry } from '../../model/ledger/entry.ts';
import type { ResourceChange } from '../../model/op/resource.ts';
import { ignoredPaths, ignoreRulesForResource } from '../../model/scan/ignored.ts';
import type { ScannedResource } from '../../model/scan/scanned-line.ts';
import { compareFingerprints, fingerprint } from '../../secrets/fingerprint.ts';
import type { EvaluatedResource, InspectContext } from './ownership/context.ts';
import type { Evidence, Verdict } from './ownership/evaluate-resource.ts';

type IgnoreContext = Pick<InspectContext, 'ports' | 'line'>;

/** Leaves a resource unchanged if policy ignores all of its drift and the plan still matches the ledger. Used by both applies and scans. */
export function applyIgnoreRules(job: IgnoreContext, { change, entry }: Evidence, verdict: Verdict): Verdict {
  const drifted = driftKindOf(verdict);
  if (drifted === undefined) return verdict;
  const { all, reasons } = ignoredOf(job, change, drifted);
  return all && !planMayHaveChanged(job, change, entry) ? { do: 'leave', ignored: reasons } : verdict;
}

/** Accepted drift does not count as drift. */
export const driftKindOf = (verdict: Verdict): ScannedResource['drifted'] => {
  const found = 'drift' in verdict && !verdict.drift?.accepted ? verdict.drift : undefined;
  return found && (found.kind === 'missing' ? 'missing' : found.replaced ? 'replaced' : 'changed');
};

/** The drifted paths of a resource that policy ignores. */
export const ignoredOf = (
  { line }: Pick<InspectContext, 'line'>,
  change: ResourceChange,
  drifted: NonNullable<ScannedResource['drifted']>,
) => ignoredPaths(line.spec.ignores ?? [], change, drifted);

/** Compares the planned state with the recorded state. Undefined if a value is pending or nothing is recorded. */
function compareWithPlan({ ports }: IgnoreContext, { hash }: ResourceChange, entry: Entry | undefined) {
  const recorded = entry?.wrote ?? entry?.fingerprint;
  if (hash === undefined || recorded === undefined) return undefined;
  return compareFingerprints(recorded, fingerprint(ports.keys.fingerprint, hash));
}

/** Also true if the fingerprints cannot be compared, because a value is pending or the key was rotated. */
export const planMayHaveChanged = (job: IgnoreContext, change: ResourceChange, entry: Entry | undefined): boolean =>
  compareWithPlan(job, change, entry) !== 'same';

/** False if the fingerprints cannot be compared. */
export const planHasChanged = (job: IgnoreContext, change: ResourceChange, entry: Entry | undefined): boolean =>
  compareWithPlan(job, change, entry) === 'different';

/** Note listing the resources whose drift policy ignores, with the reasons. */
export function ignoredNote(resources: readonly EvaluatedResource[]): Readonly<Record<string, string>> {
  const notes = resources.flatMap(({ change: { label }, verdict }) => {
    const reasons = verdict.do === 'leave' ? (verdict.ignored ?? []) : [];
    return [...new Set(reasons.map(({ reason }) => `${label}: ${reason}`))];
  });
  return notes.length === 0 ? {} : { ignored: notes.join('; ') };
}

/** Ignored resources (`key`) and attributes (`key#path`) for the plan document, sorted. */
export function listIgnoredAddresses({ line }: IgnoreContext, resources: readonly EvaluatedResource[]): string[] {
  const all = resources.flatMap(({ change }) =>
    ignoreRulesForResource(line.spec.ignores ?? [], change).map(({ path }) =>
      path === undefined ? change.key : `${change.key}#${path}`,
    ),
  );
  return [...new Set(all)].sort();
}
