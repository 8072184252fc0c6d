import { releasesCommit } from '../../approvals/gate/holds-of-run.ts';
import type { CodedProblem, Problem } from '../../errors/error.ts';
import { includesRequest } from '../../model/dashboard/requested-changes.ts';
import { hasEnded, isAwaitingApproval, isWaitingForEvent } from '../../model/phase/phase.ts';
import { dashboardRequestOf, purposeIf } from '../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../model/run/report.ts';
import { type Run, runAddress, runScope } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { all, equal, lacks, present } from '../../ports/table.ts';
import { commitName } from '../../render/text/commit-text.ts';
import type { Ports } from '../../runtime/ports.ts';
import { addOpenRun, dropOpenRuns, ensureHead, type Head, liveCommitsOf, readHead } from '../../store/ledger/head.ts';
import { leftChanges, releasesSomething } from '../../store/receipts/releases.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { canSupersede, isNewer, newerOpenRun, otherOpenRuns } from '../../store/runs/open-runs.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { runKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { endWaiting } from './end-run.ts';

/** Registers the run as open, then returns any newer run that supersedes it. In this order, at least one of two concurrent runs sees the other. */
export async function registerOpenRun(ports: Pick<Ports, 'table' | 'ids'>, run: Run): Promise<Run | undefined> {
  await ensureHead(ports, runAddress(run), { fence: 0, deadline: 0 });
  await addOpenRun(ports, runScope(run), run.id);
  return newerOpenRun(ports, run);
}

/** Ends the older paused runs that this run supersedes. */
export async function supersedeOlderRuns(ports: Ports, by: Run): Promise<void> {
  const openRuns = (await readHead(ports.table, runScope(by)))?.openRuns ?? [];
  const staying = new Set(
    (await otherOpenRuns(ports, by, openRuns))
      .filter((other) => isNewer(other, by) || !canSupersede(by, other))
      .map(({ id }) => id),
  );
  await endOpenRuns(
    ports,
    by,
    openRuns.filter((id) => !staying.has(id)),
  );
}

/** For a manual run without changes: ends only the waiting releases of earlier commits, which it has made stale. */
export async function supersedeEarlierCommits(ports: Ports, by: Run): Promise<void> {
  const openRuns = (await readHead(ports.table, runScope(by)))?.openRuns ?? [];
  const earlier: string[] = [];
  for (const other of await otherOpenRuns(ports, by, openRuns)) {
    if (
      isAwaitingApproval(other) &&
      releasesCommit(other) &&
      other.commit !== by.commit &&
      canSupersede(by, other) &&
      (await isOnBranch(ports, by, other.commit, by.commit))
    )
      earlier.push(other.id);
  }
  await endOpenRuns(ports, by, earlier);
}

/** Ends the waiting rollbacks that this release has made obsolete, so that nobody approves one or follows its manual step. */
export async function supersedeRollbacks(ports: Ports, by: Run, report: RunReport, head: Head): Promise<void> {
  const hasWritten = leftChanges(report);
  if (by.scope !== mainScope || report.rollback || !releasesSomething(report)) return;
  if (!hasWritten && report.status !== 'partial') return;
  const overtaken = (await otherOpenRuns(ports, by, head.openRuns)).filter((other) => {
    const from = purposeIf(other, 'rollback')?.from;
    if (!from || from.run === by.id) return false;
    const isRepair = from.commit === by.commit && !liveCommitsOf(head);
    return (hasWritten && !isRepair) || (report.status === 'partial' && isWaitingForEvent(other));
  });
  await endOpenRuns(
    ports,
    by,
    overtaken.map(({ id }) => id),
  );
}

/** Ends the waiting repairs that this **Repair all** has carried out, so that nobody is asked to approve them. */
export async function endIncludedRequests(ports: Ports, by: Run, { status }: RunReport, head: Head): Promise<void> {
  const all = dashboardRequestOf(by);
  if (!all?.rows || status !== 'complete') return;
  const message = `Run ${by.id.slice(0, 12)} has made these changes, as part of Repair all.`;
  const problem = { ...supersededProblem(by), message, hint: 'No action needed.' };
  for (const other of await otherOpenRuns(ports, by, head.openRuns)) {
    const request = dashboardRequestOf(other);
    if (request && isAwaitingApproval(other) && includesRequest(all, request))
      await stopAwaitingRun(ports, other, problem);
  }
}

/** Ends all other paused runs of a scope. Call under that scope's lease. */
export async function supersedeOpenRuns(
  ports: Ports,
  by: Run,
  openRuns: readonly string[],
  scope: string = runScope(by),
): Promise<void> {
  await endOpenRuns(ports, by, openRuns, scope);
  if (openRuns.includes(by.id)) await dropOpenRuns(ports, scope, [by.id]);
}

async function endOpenRuns(ports: Ports, by: Run, ids: readonly string[], scope: string = runScope(by)): Promise<void> {
  const ended: string[] = [];
  for (const id of ids) if (id !== by.id && (await supersede(ports, id, by))) ended.push(id);
  await dropOpenRuns(ports, scope, ended);
}

/** Returns whether the run has ended. A run awaiting approval ends in its own next step; an active run is left to finish. */
async function supersede(ports: Ports, id: string, by: Run): Promise<boolean> {
  const run = await readIntactRun(ports.table, id);
  if (!run || hasEnded(run)) return true;
  if (isAwaitingApproval(run)) await stopAwaitingRun(ports, run, supersededProblem(by, run));
  if (!isWaitingForEvent(run)) return false;
  return endWaiting(ports, run, 'superseded', supersededProblem(by, run));
}

/** Asks a run that is waiting for approval to stop. Its next step closes the approval request and ends the Step Functions wait (P6). */
async function stopAwaitingRun(
  ports: Pick<Ports, 'table' | 'queues' | 'ids'>,
  run: Run,
  problem: Problem,
): Promise<void> {
  const stopping = { cause: 'superseded', round: run.round, problem };
  // The new version makes a concurrent step's save fail. A run already in its approval check is not stopped.
  const stillAwaiting = all(present, lacks('stopping'), equal('phase', 'awaiting'));
  await write(ports, runKey(run.id), (writeId) => ({ set: { stopping, version: writeId } }), stillAwaiting);
  await queueStep(ports, run);
}

function releaseText({ commit, settings }: Pick<Run, 'commit'> & Partial<Pick<Run, 'settings'>>): string {
  return settings?.commits?.[commit] ? ` of ${commitName(commit, settings.commits)}` : '';
}

export const supersededProblem = (
  by: Pick<Run, 'id' | 'commit'> & Partial<Pick<Run, 'settings'>>,
  of?: Pick<Run, 'commit'>,
): CodedProblem<'SUPERSEDED'> => ({
  code: 'SUPERSEDED',
  message: `Superseded by run ${by.id}${of?.commit === by.commit ? ' of the same commit' : releaseText(by)}.`,
  details: { by: by.id },
});
