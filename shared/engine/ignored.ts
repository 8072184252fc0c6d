import type { Entry } from '../ledger/entry.ts';
import { ignoredPaths, rulesOf } from '../scans/ignored.ts';
import type { ScannedResource } from '../scans/scanned-line.ts';
import { compare, fingerprint } from '../secrets/fingerprint.ts';
import type { Inspecting, Judged } from './inspecting.ts';
import type { Evidence, Verdict } from './judge.ts';
import type { ResourceChange } from './op.ts';

type Ruling = Pick<Inspecting, 'world' | 'line'>;

/** Leaves a resource unchanged if policy ignores all of its drift and the plan still matches the ledger. Used by both applies and scans. */
export function unlessIgnored(job: Ruling, { change, entry }: Pick<Evidence, 'change' | 'entry'>, verdict: Verdict): Verdict {
  const drifted = driftedAs(verdict);
  if (drifted === undefined) return verdict;
  const { all, reasons } = ignoredOf(job, change, drifted);
  return all && !wantsOther(job, change, entry) ? { do: 'leave', ignored: reasons } : verdict;
}

/** Accepted drift does not count as drift. */
export const driftedAs = (verdict: Verdict): ScannedResource['drifted'] => {
  const found = 'drift' in verdict && !verdict.drift?.accepted ? verdict.drift : undefined;
  return found && (found.kind === 'missing' ? 'missing' : found.replaced ? 'replaced' : 'changed');
};

/** The drifted paths of a resource that policy ignores. */
export const ignoredOf = ({ line }: Pick<Inspecting, 'line'>, change: ResourceChange, drifted: NonNullable<ScannedResource['drifted']>) =>
  ignoredPaths(line.spec.ignores ?? [], change, drifted);

/**
 * Whether the planned state may differ from the recorded state. Also true if the fingerprints cannot be compared because a value is pending or
 * the key was rotated.
 */
export function wantsOther({ world: { keys } }: Pick<Inspecting, 'world'>, { hash }: ResourceChange, entry: Entry | undefined): boolean {
  const recorded = entry?.wrote ?? entry?.fingerprint;
  if (hash === undefined || recorded === undefined) return true;
  return compare(recorded, fingerprint(keys.fingerprint, hash)) !== 'same';
}

/** Like {@link planMayHaveChanged}, but false if the fingerprints cannot be compared. */
export function wantsOtherForSure({ world: { keys } }: Pick<Inspecting, 'world'>, { hash }: ResourceChange, entry: Entry | undefined): boolean {
  const recorded = entry?.wrote ?? entry?.fingerprint;
  return hash !== undefined && recorded !== undefined && compare(recorded, fingerprint(keys.fingerprint, hash)) === 'different';
}

/** Note listing the resources whose drift policy ignores, with the reasons. */
export function ignoredNote(resources: readonly Judged[]): Readonly<Record<string, string>> {
  const said = resources.flatMap(({ change: { label }, verdict }) => {
    const reasons = verdict.do === 'leave' ? (verdict.ignored ?? []) : [];
    return [...new Set(reasons.map(({ reason }) => `${label}: ${reason}`))];
  });
  return said.length === 0 ? {} : { ignored: said.join('; ') };
}

/** Ignored resources (`key`) and attributes (`key#path`) for the plan document, sorted. */
export function notLookedAt({ line }: Pick<Inspecting, 'line'>, resources: readonly Judged[]): string[] {
  const all = resources.flatMap(({ change }) =>
    rulesOf(line.spec.ignores ?? [], change).map(({ path }) => (path === undefined ? change.key : `${change.key}#${path}`)),
  );
  return [...new Set(all)].sort();
}
