import { isRetry } from '../../events/comment-in.ts';
import type { Intake, IntakeOf } from '../../events/intake.ts';
import { problemOf } from '../errors/error.ts';
import type { Repository } from '../ports/code-host.ts';
import type { Run } from '../run/items.ts';
import { publish, publishStart } from '../run/publish.ts';
import { readAsked } from '../run/read-asked.ts';
import { retryRun } from '../run/retry.ts';
import { readRun } from '../run/run-store.ts';
import type { ControlWorld } from '../run/world.ts';
import { causeOf } from './cause.ts';
import { checkMergeGroup, isQueueBranch } from './merge-group.ts';
import { isPlannedLaterCheck } from './plan-merge.ts';
import { findPolicy, isPolicyCheck, showMendedPolicy } from './policy.ts';
import { openPullRequest, planMergeOf } from './pull-request.ts';
import { pushedDefaultBranch } from './push.ts';
import { isStillManagedCheck, showFork } from './still-managed.ts';
import { asWritten } from './written.ts';

const latest = 500;

/** Handles "Re-run" on a check by retrying its run, which must match the repository and commit. For a check without a run, replays the commit's event. */
export async function rerequestedCheck(world: ControlWorld, intake: IntakeOf<'check_run'>, repository: Repository): Promise<void> {
  const { sha, externalId } = intake.check;
  if (isQueueBranch(externalId)) return checkMergeGroup(world, causeOf(intake), repository, { branch: externalId, sha });
  if (isPolicyCheck(externalId, sha)) return mendedPolicy(world, intake, repository, sha);
  if (isPlannedLaterCheck(externalId, sha)) return mergeAgain(world, intake, repository, sha);
  if (isStillManagedCheck(externalId, sha)) return commitAgain(world, intake, repository, sha);
  const run = await readRun(world.table, externalId);
  if (run?.repository.id !== repository.id || run.commit !== sha) return world.log.warn('ignored a re-run of an unknown check', { intake: intake.id });
  await again(world, intake, run);
}

/** Handles "Re-run all checks" by retrying the newest run of each plan, environment and scope. If there are none, replays the commit's event. */
export async function rerequestedSuite(world: ControlWorld, intake: IntakeOf<'check_suite'>, repository: Repository): Promise<void> {
  const runs = await runsOf(world, repository, ({ commit }) => commit === intake.suite.sha);
  for (const run of newestOfEach(runs)) await again(world, intake, run);
  if (runs.length === 0) await mendedPolicy(world, intake, repository, intake.suite.sha);
}

/** Handles `/lockkeeper retry` from a user with write access by retrying the head commit's newest finished run. */
export async function retryComment(world: ControlWorld, intake: IntakeOf<'issue_comment'>, repository: Repository): Promise<void> {
  const heard = await heardComment(world, intake, repository, isRetry);
  if ('ignored' in heard) return world.log.info(`ignored a retry comment: ${heard.ignored}`, { intake: intake.id, ...intake.comment });
  const [run] = heard.runs.filter(({ phase }) => phase === 'done');
  if (!run) return world.log.info('ignored a retry comment: the head commit has no finished run', { intake: intake.id, ...intake.comment });
  await again(world, intake, run);
}

/**
 * Returns the head commit's runs, newest first, or the reason to ignore the comment.
 * @param matchesCommand checks that the comment body on GitHub contains the event's command.
 */
export async function heardComment(
  world: ControlWorld,
  intake: IntakeOf<'issue_comment'>,
  repository: Repository,
  says: (body: string) => boolean,
  closedToo = false,
): Promise<{ readonly runs: readonly Run[] } | { readonly ignored: string }> {
  const { sender, comment } = intake;
  const { pullRequest } = comment;
  if (sender.type === 'Bot') return { ignored: 'the author is a bot' };
  const permission = await world.codeHost.permission(repository, sender.login);
  if (!['write', 'maintain', 'admin'].includes(permission)) return { ignored: 'the author has no write access' };
  // Older versions did not store the comment id.
  const known = comment.id === undefined || (await asWritten(world, intake, repository, says));
  if (!known) return { ignored: 'the comment on GitHub does not match the event' };
  const pull = await world.codeHost.pullRequest(repository, pullRequest);
  if (!pull || !(pull.open || closedToo) || pull.head.fork) return { ignored: 'the pull request is not open, or comes from a fork' };
  return { runs: await runsOf(world, repository, (one) => one.commit === pull.head.sha && one.pullRequest === pullRequest) };
}

/** Lists event-triggered runs, newest first. CLI runs have their own options and must be retried from the CLI. */
async function runsOf(world: ControlWorld, repository: Repository, fits: (run: Run) => boolean): Promise<Run[]> {
  const listed = await world.table.list({ index: 'repo', partition: repository.id, prefix: 'run#', newestFirst: true, limit: latest });
  const ids = (listed as unknown as Run[]).filter((run) => run.intent === 'follow' && !run.options.ticked && fits(run)).map(({ id }) => id);
  const runs = await Promise.all(ids.map((id) => readRun(world.table, id)));
  return runs.filter((run): run is Run => run !== undefined && fits(run));
}

/** Keeps the newest run of each plan, environment and scope. `runs` must be sorted newest first. */
export const newestOfEach = (runs: readonly Run[]): Run[] => [
  ...new Map(runs.toReversed().map((run) => [JSON.stringify([run.plan.name, run.environment, run.scope]), run])).values(),
];

/** Retries a finished run. For an unfinished run, only republishes its check. */
async function again(world: ControlWorld, intake: Intake, run: Run): Promise<void> {
  if (run.intent !== 'follow' && !run.options.afterMerge)
    return world.log.warn('ignored a re-run: retry CLI runs with `lockkeeper retry`', { intake: intake.id, run: run.id });
  // A dashboard request must be repeated on the current dashboard, so only republish its result.
  if (run.options.ticked && run.phase === 'done') return publish(world, run, await readAsked(world, run));
  const { start, by } = causeOf(intake);
  try {
    // Two pull requests can share a head commit. Including the scope keeps their run ids distinct.
    const id = await retryRun(world, run, `${start}#${run.scope}`, by);
    world.log.info('run retried', { intake: intake.id, run: run.id, again: id });
  } catch (error) {
    if (problemOf(error).code !== 'RUN_NOT_OVER') throw error;
    world.log.info('ignored a re-run: the run has not finished', { intake: intake.id, run: run.id });
    await (run.phase === 'awaiting' || run.phase === 'waiting' ? publish(world, run, await readAsked(world, run)) : publishStart(world, run));
  }
}

async function mendedPolicy(world: ControlWorld, intake: Intake, repository: Repository, commit: string): Promise<void> {
  if (intake.event === 'check_run' && (await findPolicy(world, repository)).policy) await showMendedPolicy(world, repository, commit);
  await commitAgain(world, intake, repository, commit);
}

/** The policy may now allow more lines to be planned before the merge. */
async function mergeAgain(world: ControlWorld, intake: Intake, repository: Repository, commit: string): Promise<void> {
  const { start, by } = causeOf(intake);
  for (const pull of await world.codeHost.pullRequestsAt(repository, commit)) {
    if (!pull.head.fork) await planMergeOf(world, { start: `${start}#${pull.number}`, by }, repository, pull, commit);
  }
}

/** Starts runs for the commit's open pull requests, and for the default branch if the commit is its tip. */
async function commitAgain(world: ControlWorld, intake: Intake, repository: Repository, commit: string): Promise<void> {
  const { start, by } = causeOf(intake);
  for (const pull of await world.codeHost.pullRequestsAt(repository, commit)) {
    if (pull.head.fork) await showFork(world, repository, commit);
    else await openPullRequest(world, { start: `${start}#${pull.number}`, by }, repository, pull, commit);
  }
  const tip = await world.codeHost.branchTip(repository, repository.defaultBranch);
  if (tip === commit) await pushedDefaultBranch(world, { start, by }, repository, commit);
}
