import { isSameCheckbox } from '../../model/dashboard/requested-changes.ts';
import { hasEnded, isAwaitingApproval, isWaitingForEvent } from '../../model/phase/phase.ts';
import {
  appliesPlan,
  dashboardRequestOf,
  hasPurpose,
  isRemoval,
  purposeIf,
  selectionOf,
} from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isSameSelection } from '../../model/run/purpose/selection.ts';
import { followsBranch, type Run, runScope } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../ledger/head.ts';
import { readIntactRun } from './run-store.ts';

/** Orders runs by immutable fields, so every step gets the same result. */
export const isNewer = (one: Run, other: Run): boolean =>
  one.request.startedAt === other.request.startedAt
    ? one.id > other.id
    : one.request.startedAt > other.request.startedAt;

/**
 * A partial run or a dashboard request supersedes only a run of the same selection or checkbox. A manual removal may
 * still be rejected, so it supersedes only a run of the same kind. An older commit that a user chose leaves the
 * release of another commit alone. If both runs stay open, applying one makes the other's plan stale.
 */
export function canSupersede(newer: Run, older: Run): boolean {
  // A half-done release must not resume after a rollback. Any other may be the fix, and the hold makes it ask again.
  if (hasPurpose(newer, 'rollback'))
    return (
      traitsOf(older).appliesReleased ||
      (appliesPlan(older.kind) && (isWaitingForEvent(older) || older.progress.appliedUnder !== undefined))
    );
  // mutation-point: rollback.outlives-merge
  if (hasPurpose(older, 'rollback') || hasPurpose(newer, 'live-repair')) return false;
  const [dashboardRequest, selection] = [dashboardRequestOf(newer), selectionOf(newer)];
  // mutation-point: selection.supersede
  if (selection) return isSameSelection(selection, selectionOf(older));
  const earlierRequest = dashboardRequestOf(older);
  if (dashboardRequest) return earlierRequest !== undefined && isSameCheckbox(dashboardRequest, earlierRequest);
  if (newer.approval.gate?.trailsTip && followsBranch(older) && older.commit !== newer.commit) return false;
  // mutation-point: request.superseded-by
  return !isRemoval(newer.kind) || followsBranch(newer) || newer.kind === older.kind;
}

export async function otherOpenRuns(
  ports: Pick<Ports, 'table'>,
  run: Run,
  openRuns: readonly string[],
): Promise<Run[]> {
  const others = await Promise.all(openRuns.filter((id) => id !== run.id).map((id) => readIntactRun(ports.table, id)));
  return others.flatMap((other) => (other && !hasEnded(other) ? [other] : []));
}

/** A newer open run that supersedes this run. */
export async function newerOpenRun(ports: Pick<Ports, 'table'>, run: Run): Promise<Run | undefined> {
  const head = await readHead(ports.table, runScope(run));
  return (await otherOpenRuns(ports, run, head?.openRuns ?? [])).find(
    (other) => isNewer(other, run) && canSupersede(other, run),
  );
}

/** The newest run awaiting approval that this run will supersede. */
export async function olderAwaitingRun(ports: Pick<Ports, 'table'>, run: Run): Promise<Run | undefined> {
  const head = await readHead(ports.table, runScope(run));
  const awaiting = (await otherOpenRuns(ports, run, head?.openRuns ?? [])).filter(
    (other) => isAwaitingApproval(other) && isNewer(run, other) && canSupersede(run, other),
  );
  return awaiting.reduce<Run | undefined>(
    (newest, other) => (newest && isNewer(newest, other) ? newest : other),
    undefined,
  );
}

/** Whether the run was asked to take this commit back in the scope. Only a user may then start its release again. */
export const takesBack = (run: Run, scope: string, commit: string): boolean =>
  purposeIf(run, 'rollback')?.from.commit === commit && runScope(run) === scope;
