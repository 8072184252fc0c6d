/** A finished apply proves nothing about drift. The row keeps its findings until the scan that follows has read them. */

import { definedFields } from '../../json/defined-fields.ts';
import { countOf } from '../../render/text/group-changes.ts';
import type { Drift, DriftedResource, Pending, PendingChange, Source } from '../../store/dashboard/row.ts';
import type { RowContent, RowPatch } from '../../store/dashboard/row-store.ts';

/** Ends the row's pending changes. Those that had also drifted stay, as drift. */
export function afterPendingApplied({ pending, drift }: RowContent, source: Source): RowPatch {
  // mutation-point: finding.outlives-apply
  return { pending: undefined, ...withDriftOf(pending?.changes ?? [], drift, source) };
}

/** Lists the drifted resources among these changes as drift. The row's Repair does not cover them. */
export function withDriftOf(changes: readonly PendingChange[], drift: Drift | undefined, source: Source): RowPatch {
  const both = changes.flatMap(({ line, change, drifted, firstSeen, count }): DriftedResource | never[] =>
    drifted
      ? {
          line,
          label: change.label,
          kind: drifted,
          fields: [],
          ...(firstSeen && { firstSeen }),
          ...(count && { count }),
        }
      : [],
  );
  const added = both.filter(
    ({ line, label }) => !drift?.resources.some((one) => one.line === line && one.label === label),
  );
  if (added.length === 0) return {};
  const counts = { ...drift?.counts };
  for (const one of added) counts[one.kind] = (counts[one.kind] ?? 0) + countOf([one]);
  const resources = [...(drift?.resources ?? []), ...added];
  return {
    drift: { ...source, ...drift, resources, counts, repairs: drift?.repairs ?? drift?.counts ?? {} },
  };
}

/** Replaces the row's pending changes with a run's plan. Those that had also drifted keep that mark, or stay as drift. */
export function afterNewPlan({ pending, drift }: RowContent, planned: Pending | undefined, source: Source): RowPatch {
  if (!pending) return { pending: planned };
  const nameOf = ({ line, change }: PendingChange): string => JSON.stringify([line, change.label]);
  const earlier = new Map(pending.changes.map((one) => [nameOf(one), one]));
  const changes = (planned?.changes ?? []).map((one): PendingChange => {
    const { drifted, firstSeen } = earlier.get(nameOf(one)) ?? {};
    return { ...one, ...definedFields({ drifted, firstSeen }) };
  });
  const names = new Set(changes.map(nameOf));
  const ended = pending.changes.filter((one) => !names.has(nameOf(one)));
  return { ...withDriftOf(ended, drift, source), pending: planned && { ...planned, changes } };
}

/** What a read of the whole row says about its last repair. @param now the drift that the read found. */
export function repairAfterRead({ repaired, drift }: RowContent, now: RowContent['drift']): RowContent['repaired'] {
  if (!repaired || !(repaired.unread || repaired.left)) return repaired;
  const { unread, left: _left, ...run } = repaired;
  const names = ({ resources }: NonNullable<RowContent['drift']>): string[] =>
    resources.map(({ line, label }) => JSON.stringify([line, label]));
  const before = new Set(drift ? names(drift) : []);
  const isLeft = now !== undefined && names(now).some((name) => before.has(name));
  if (isLeft) return { ...run, left: true };
  // What the repair left has been resolved in another way.
  return unread ? run : undefined;
}
