import type { InboundEvent, InboundEventOf } from '../../../../events/inbound-event.ts';
import { problemOf } from '../../../errors/error.ts';
import { retryRun } from '../../../lifecycle/control/retry.ts';
import { hasEnded, isAwaitingApproval, isWaitingForEvent } from '../../../model/phase/phase.ts';
import { checkWaitOf } from '../../../model/run/check-wait.ts';
import { hasPurpose } from '../../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { isPartialRun, isVerification } from '../../../model/run/purpose/selection.ts';
import { followsBranch, isDashboardRun, type Run } from '../../../model/run/run.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { forgetSentChecks } from '../../../reporting/publish/outbox/outbox-check.ts';
import { publish, publishStart } from '../../../reporting/publish/publish.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { recentRuns } from '../../../store/runs/latest-runs.ts';
import { queueStep } from '../../../store/runs/phase.ts';
import { readCurrentReport } from '../../../store/runs/reports.ts';
import { readIntactRun, readRun } from '../../../store/runs/run-store.ts';
import { findPolicy, isPolicyCheck, showFixedPolicy } from '../../requests/policy.ts';
import { type RunTrigger, triggerOf } from '../../requests/trigger.ts';
import { checkMergeGroup, isQueueBranch } from './merge-group.ts';
import { isPlannedLaterCheck } from './planned-later.ts';
import { previewMerge, startPullRequestRuns } from './pull-request.ts';
import { startDefaultBranchRuns } from './push.ts';
import { isStillManagedCheck, showFork } from './skipped-checks.ts';

/** Handles "Re-run" on a check by retrying its run, which must match the repository and commit. For a check without a run, replays the commit's event. */
export async function handleCheckRerun(
  ports: Ports,
  event: InboundEventOf<'check_run'>,
  repository: Repository,
): Promise<void> {
  const { sha, externalId } = event.check;
  await forgetSentChecks(ports, repository, sha, externalId);
  if (isQueueBranch(externalId))
    return checkMergeGroup(ports, triggerOf(event), repository, { branch: externalId, sha });
  if (isPolicyCheck(externalId, sha)) return recheckPolicy(ports, event, repository, sha);
  if (isPlannedLaterCheck(externalId, sha)) return rerunMergePreview(ports, event, repository, sha);
  if (isStillManagedCheck(externalId, sha)) return replayCommit(ports, event, repository, sha);
  const run = await readRun(ports.table, externalId);
  if (run?.repository.id !== repository.id || run.commit !== sha)
    return ports.log.warn('ignored a re-run of an unknown check', { intake: event.id });
  await rerun(ports, event, { ...run, repository });
}

/** Handles "Re-run all checks" by retrying the newest run of each plan, environment and scope. If there are none, replays the commit's event. */
export async function handleSuiteRerun(
  ports: Ports,
  event: InboundEventOf<'check_suite'>,
  repository: Repository,
): Promise<void> {
  const runs = await listEventRuns(ports, repository, ({ commit }) => commit === event.suite.sha);
  for (const run of newestPerScope(runs)) await rerun(ports, event, { ...run, repository });
  if (runs.length === 0) await recheckPolicy(ports, event, repository, event.suite.sha);
}

/** Lists event-triggered runs, newest first. CLI runs have their own options and must be retried from the CLI. */
export async function listEventRuns(
  ports: Pick<Ports, 'table'>,
  repository: Repository,
  matches: (run: Run) => boolean,
): Promise<Run[]> {
  const listed = await recentRuns(ports.table, repository.id);
  const ids = listed
    .filter((run) => followsBranch(run) && !isDashboardRun(run) && matches(run))
    .filter((run) => !isPartialRun(run) || isVerification(run))
    .map(({ id }) => id);
  const runs = await Promise.all(ids.map((id) => readIntactRun(ports.table, id)));
  // A preview check that found nothing to do must not hide the run before it.
  const isVoid = (run: Run): boolean => hasPurpose(run, 'preview-check') && run.outcome === 'superseded';
  return runs.filter((run): run is Run => run !== undefined && matches(run) && !isVoid(run));
}

/** Keeps the newest run of each plan, environment and scope. `runs` must be sorted newest first. */
export const newestPerScope = (runs: readonly Run[]): Run[] => [
  ...new Map(
    runs.toReversed().map((run) => [JSON.stringify([run.plan.name, run.environment, run.scope]), run]),
  ).values(),
];

/** Retries a finished run, with the repository's current name and default branch. For an unfinished run, only republishes its check. */
async function rerun(ports: Ports, event: InboundEvent, run: Run): Promise<void> {
  if (!followsBranch(run) && !traitsOf(run).hasReadOnlyAccess)
    return ports.log.warn('ignored a re-run of a run that a command started', {
      intake: event.id,
      run: run.id,
    });
  // A dashboard request must be repeated on the current dashboard, so only republish its result.
  if (isDashboardRun(run) && hasEnded(run)) return publish(ports, run, await readCurrentReport(ports, run));
  if (checkWaitOf(run)) return queueStep(ports, run);
  const { start, by } = triggerOf(event);
  try {
    // Two pull requests can share a head commit. Including the scope keeps their run ids distinct.
    const id = await retryRun(ports, run, `${start}#${run.scope}`, by);
    ports.log.info('run retried', { intake: event.id, run: run.id, again: id });
  } catch (error) {
    if (problemOf(error).code !== 'RUN_NOT_OVER') throw error;
    ports.log.info('ignored a re-run: the run has not finished', { intake: event.id, run: run.id });
    await (isAwaitingApproval(run) || isWaitingForEvent(run)
      ? publish(ports, run, await readCurrentReport(ports, run))
      : publishStart(ports, run));
  }
}

async function recheckPolicy(ports: Ports, event: InboundEvent, repository: Repository, commit: string): Promise<void> {
  if (event.event === 'check_run' && (await findPolicy(ports, repository)).policy)
    await showFixedPolicy(ports, repository, commit);
  await replayCommit(ports, event, repository, commit);
}

/** The policy may now allow more lines to be planned before the merge. */
async function rerunMergePreview(
  ports: Ports,
  event: InboundEvent,
  repository: Repository,
  commit: string,
): Promise<void> {
  for (const pull of await ports.codeHost.pullRequestsAt(repository, commit)) {
    if (!pull.head.fork) await previewMerge(ports, triggerFor(event, pull.number), repository, pull, commit);
  }
}

const triggerFor = (event: InboundEvent, pullRequest: number): RunTrigger => ({
  ...triggerOf(event),
  start: `${event.id}#${pullRequest}`,
});

/** Starts runs for the commit's open pull requests, and for the default branch if the commit is its tip. */
async function replayCommit(ports: Ports, event: InboundEvent, repository: Repository, commit: string): Promise<void> {
  for (const pull of await ports.codeHost.pullRequestsAt(repository, commit)) {
    if (pull.head.fork) await showFork(ports, repository, commit);
    else await startPullRequestRuns(ports, triggerFor(event, pull.number), repository, pull, commit);
  }
  const tip = await ports.codeHost.branchTip(repository, repository.defaultBranch);
  if (tip === commit) await startDefaultBranchRuns(ports, triggerOf(event), repository, commit);
}
