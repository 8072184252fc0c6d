import type { IntakeOf } from '../../events/intake.ts';
import { readHead } from '../ledger/head.ts';
import { planFileAt } from '../plan/plan-path.ts';
import { scopeName } from '../plan/scope.ts';
import { isExcludedBot } from '../policy/excluded-bots.ts';
import { type EventRun, policyOf, runsFor } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import type { PullRequest, Repository } from '../ports/code-host.ts';
import { createRun, type NewRun } from '../run/create-run.ts';
import type { ControlWorld } from '../run/world.ts';
import { scopeKey } from '../table/keys.ts';
import { type Cause, causeOf } from './cause.ts';
import { planMerge } from './plan-merge.ts';
import { findPolicy, policyIfAny, showBrokenPolicy } from './policy.ts';
import { addressesOf } from './scopes.ts';
import { showExcludedBot, showFork, showNothingToDo, showStillManaged } from './still-managed.ts';

interface At {
  readonly number: number;
  readonly commit: string;
  readonly branch: string;
}

/** Handles a pull request event using the current state from GitHub. Each run decides what to do once it holds the lease. */
export async function pullRequestHappened(world: ControlWorld, intake: IntakeOf<'pull_request'>, repository: Repository): Promise<void> {
  const { number, fork, headSha, headBranch } = intake.pullRequest;
  const pull = fork ? undefined : await world.codeHost.pullRequest(repository, number);
  if (fork || pull?.head.fork) return fromFork(world, intake, repository);
  const at: At = { number, commit: headSha, branch: pull?.head.branch ?? headBranch };
  if (intake.action === 'closed') return closedPullRequest(world, causeOf(intake), repository, at);
  if (!pull) return world.log.warn('pull request not found on GitHub', { intake: intake.id, repository: repository.id, pullRequest: number });
  if (intake.action === 'edited') return planMergeOf(world, causeOf(intake), repository, pull, headSha);
  await openPullRequest(world, causeOf(intake), repository, pull, headSha);
}

/** Refreshes only the merge preview, for example after the base branch changed. */
export async function planMergeOf(world: ControlWorld, cause: Cause, repository: Repository, pull: PullRequest, commit: string): Promise<void> {
  const { policy, broken } = await findPolicy(world, repository);
  if (!pull.open || pull.head.sha !== commit) return;
  if (broken) return showBrokenPolicy(world, repository, commit, broken);
  if (isExcludedBot(policy, pull)) return showExcludedBot(world, repository, policy, pull);
  if (isForDefault(repository, pull)) await planMerge(world, cause, repository, policy, commit);
}

export const isForDefault = ({ defaultBranch }: Repository, { base }: PullRequest): boolean => (base ?? defaultBranch) === defaultBranch;

/** Pull requests from forks get no run, only a check that explains why. */
async function fromFork(world: ControlWorld, { id, action, pullRequest }: IntakeOf<'pull_request'>, repository: Repository): Promise<void> {
  world.log.info('skipped a pull request from a fork', { intake: id });
  if (action !== 'closed') await showFork(world, repository, pullRequest.headSha);
}

/** Starts one run per plan and environment in the policy, for a current or former head commit. */
export async function openPullRequest(world: ControlWorld, cause: Cause, repository: Repository, pull: PullRequest, commit: string): Promise<void> {
  const { policy, broken } = await findPolicy(world, repository);
  const present = pull.open && pull.head.sha === commit;
  if (broken) return present ? showBrokenPolicy(world, repository, commit, broken) : undefined;
  const runs = runsFor(policy, { kind: 'pull_request' });
  if (present && runs.length === 0) await showNothingToDo(world, repository, policy, commit);
  if (isExcludedBot(policy, pull)) return present ? showExcludedBot(world, repository, policy, pull) : undefined;
  for (const each of runs) {
    const run = runFor(cause, repository, { number: pull.number, commit, branch: pull.head.branch }, each);
    if (await planFileAt(world.codeHost, repository, each.path, commit)) await createRun(world, cause.start, run);
    else if (present) await showStillManaged(world, run, policy);
  }
  if (present && isForDefault(repository, pull)) await planMerge(world, cause, repository, policy, commit);
}

/**
 * Starts one run for each existing scope of a closed pull request, even if the policy is unreadable or no longer lists it. Each run confirms
 * with GitHub that the pull request is closed.
 */
async function closedPullRequest(world: ControlWorld, cause: Cause, repository: Repository, at: At): Promise<void> {
  const policy = (await policyIfAny(world, repository)) ?? policyOf();
  for (const address of await addressesOf(world, repository, scopeOf(repository, at), runsFor(policy, { kind: 'pull_request' }))) {
    const { plan, environment } = address;
    if (!(await readHead(world.table, scopeKey(address)))) continue;
    // mutation-point: pull-request.closed-run
    await createRun(world, cause.start, runFor(cause, repository, at, { plan, environment, path: pathOf(policy, plan) }));
  }
}

export function runFor({ by }: Cause, repository: Repository, at: At, { plan, path, environment }: EventRun): NewRun {
  return {
    intent: 'follow',
    repository,
    plan: { name: plan, path },
    environment,
    scope: scopeOf(repository, at),
    commit: at.commit,
    branch: at.branch,
    pullRequest: at.number,
    triggeredBy: by,
    options: { busy: 'wait' },
  };
}

const scopeOf = ({ defaultBranch }: Repository, { number, branch }: At): string => scopeName({ pullRequest: number, branch, defaultBranch });

/** A destroy does not read the plan file, so the fallback path for an unlisted plan is only for display. */
const pathOf = ({ plans }: Policy, plan: string): string => plans.find(({ name }) => name === plan)?.path ?? (policyOf().plans[0]?.path as string);
