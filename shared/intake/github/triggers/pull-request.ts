import type { InboundEventOf } from '../../../../events/inbound-event.ts';
import { together } from '../../../async/together.ts';
import { afterRemovalOf } from '../../../lifecycle/control/make-way.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { planFileAt } from '../../../plan/plan-path.ts';
import { scopeName } from '../../../plan/scope.ts';
import { type EventRun, environmentPolicy, isExcludedBot, isProtected, runsFor } from '../../../policy/policy.ts';
import type { PullRequest, Repository } from '../../../ports/code-host.ts';
import { announceMerges, closeMerges, type PullRequestEvent } from '../../../reporting/publish/github/merge-comment.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { hasHead } from '../../../store/ledger/head.ts';
import { scopesOfBranch } from '../../../store/previews/in-the-way.ts';
import { closedState, pullRequestState } from '../../../store/repositories/handled-refs.ts';
import { createRun, type NewRun } from '../../../store/runs/create-run.ts';
import { scopeKey } from '../../../table/keys.ts';
import { handleState, isRecovered } from '../../requests/handled-state.ts';
import { findPolicy, policyOrDefaults, showBrokenPolicy } from '../../requests/policy.ts';
import { listScopeAddresses } from '../../requests/scopes.ts';
import { planOfScope } from '../../requests/stored-plans.ts';
import { type RunTrigger, triggerOf } from '../../requests/trigger.ts';
import { planMerge, showUnplannableMerge } from './plan-merge.ts';
import { changesEligibility, checkEligibility, checkPathsAgain } from './preview-events.ts';
import { showExcludedBot, showFork, showNothingToDo, showStillManaged } from './skipped-checks.ts';

interface PullRequestCommit {
  readonly number: number;
  readonly commit: string;
  readonly branch: string;
}

/** Handles a pull request event using the current state from GitHub. Each run decides what to do once it holds the lease. */
export async function handlePullRequest(
  ports: Ports,
  event: InboundEventOf<'pull_request'>,
  repository: Repository,
): Promise<void> {
  const { number, fork, headSha, headBranch } = event.pullRequest;
  const pull = fork ? undefined : await ports.codeHost.pullRequest(repository, number);
  if (fork || pull?.head.fork) return handleFork(ports, event, repository);
  const at: PullRequestCommit = { number, commit: headSha, branch: pull?.head.branch ?? headBranch };
  const scope = scopeOf(repository, at);
  // The sweep's event is outdated if the pull request has changed again.
  if (isRecovered(event) && (pull?.head.sha !== headSha || pull.open === (event.action === 'closed'))) return;
  const cleanUp = async (trigger: RunTrigger) =>
    void (await startCleanupRuns(ports, automatic(trigger), repository, at, pull));
  if (event.action === 'closed') return handleState(ports, event, { repository, scope, state: closedState }, cleanUp);
  if (!pull)
    return ports.log.warn('pull request not found on GitHub', {
      intake: event.id,
      repository: repository.id,
      pullRequest: number,
    });
  if (changesEligibility(event)) return checkEligibility(ports, event, repository, pull);
  if (event.action === 'edited') {
    await checkPathsAgain(ports, event, repository, pull);
    return previewMerge(ports, triggerOf(event), repository, pull, headSha);
  }
  const start = (trigger: RunTrigger, earlier?: readonly string[]) =>
    startPullRequestRuns(ports, automatic(trigger), repository, pull, headSha, earlier);
  if (!pull.open || pull.head.sha !== headSha) return void (await start(triggerOf(event)));
  const ref = { repository, scope, state: pullRequestState(repository, pull) };
  if (event.action === 'synchronize') return handleState(ports, event, ref, start);
  // The query overlaps the first read of `handleState`, so a new pull request's comment comes no later.
  const earlier = scopesOfBranch(ports.table, { repository, scope, branch: at.branch });
  await together([earlier, handleState(ports, event, ref, async (trigger) => start(trigger, await earlier))]);
}

const automatic = (trigger: RunTrigger): RunTrigger => ({ ...trigger, automatic: true });

const eventOf = ({ receivedAt }: RunTrigger, repository: Repository, { number }: PullRequest): PullRequestEvent => ({
  repository,
  pullRequest: number,
  receivedAt,
});

/** Refreshes only the merge preview, for example after the base branch changed. */
export async function previewMerge(
  ports: Ports,
  trigger: RunTrigger,
  repository: Repository,
  pull: PullRequest,
  commit: string,
): Promise<void> {
  const { policy, broken } = await findPolicy(ports, repository);
  if (!pull.open || pull.head.sha !== commit) return;
  if (broken) return showBrokenPolicy(ports, repository, commit, broken);
  if (isExcludedBot(policy, pull)) return showExcludedBot(ports, repository, policy, pull);
  if (targetsDefaultBranch(repository, pull)) await planMerge(ports, trigger, repository, policy, pull);
  else await announceMerges(ports, eventOf(trigger, repository, pull), policy, []);
}

export const targetsDefaultBranch = ({ defaultBranch }: Repository, { base }: PullRequest): boolean =>
  (base ?? defaultBranch) === defaultBranch;

/** Pull requests from forks get no run, only a check that explains why. */
async function handleFork(
  ports: Ports,
  { id, action, pullRequest }: InboundEventOf<'pull_request'>,
  repository: Repository,
): Promise<void> {
  ports.log.info('skipped a pull request from a fork', { intake: id });
  if (action !== 'closed') await showFork(ports, repository, pullRequest.headSha);
}

/**
 * Starts one run per plan and environment in the policy, for a current or former head commit. Returns the policy, if it is valid.
 * @param earlier the scopes of other pull requests, whose previews are removed first if they are closed.
 */
export async function startPullRequestRuns(
  ports: Ports,
  trigger: RunTrigger,
  repository: Repository,
  pull: PullRequest,
  commit: string,
  earlier: readonly string[] = [],
): Promise<Policy | undefined> {
  const { policy, broken } = await findPolicy(ports, repository);
  const isCurrentHead = pull.open && pull.head.sha === commit;
  if (broken) {
    if (!isCurrentHead) return undefined;
    await showBrokenPolicy(ports, repository, commit, broken);
    return void (await showUnplannableMerge(ports, eventOf(trigger, repository, pull), commit, broken));
  }
  const runs = runsFor(policy, { kind: 'pull_request' });
  if (isCurrentHead && runs.length === 0) await showNothingToDo(ports, repository, policy, commit);
  if (isExcludedBot(policy, pull)) {
    if (isCurrentHead) await showExcludedBot(ports, repository, policy, pull);
    return policy;
  }
  const at = { number: pull.number, commit, branch: pull.head.branch };
  const previewed: string[] = [];
  for (const each of runs) {
    const run = buildPullRequestRun(trigger, repository, at, each);
    if (await trigger.exists?.(run)) continue;
    const leaseFirst = isCurrentHead && mayLeaseFirst(ports, policy, each);
    if (await planFileAt(ports.codeHost, repository, each.path, commit)) {
      previewed.push(each.plan);
      await createRun(
        ports,
        trigger.start,
        await afterRemovalOf(ports, leaseFirst ? { ...run, leaseFirst } : run, earlier),
      );
    } else if (isCurrentHead) await showStillManaged(ports, run, policy);
  }
  if (isCurrentHead && targetsDefaultBranch(repository, pull))
    await planMerge(ports, trigger, repository, policy, pull, previewed);
  return policy;
}

/** With several plans, the second read of each run would be a large part of the event's requests. */
const mayLeaseFirst = ({ codeHost }: Pick<Ports, 'codeHost'>, policy: Policy, { environment }: EventRun): boolean =>
  codeHost.prefetch !== undefined &&
  policy.plans.length > 1 &&
  !isProtected(policy, environment) &&
  environmentPolicy(policy, environment).leaseTtlMs === undefined;

/**
 * Starts one run for each existing scope of a closed pull request, even if the policy is unreadable or no longer lists it. Each run confirms
 * with GitHub that the pull request is closed.
 */
async function startCleanupRuns(
  ports: Ports,
  trigger: RunTrigger,
  repository: Repository,
  at: PullRequestCommit,
  pull: PullRequest | undefined,
): Promise<void> {
  const policy = await policyOrDefaults(ports, repository);
  if (pull?.open === false) await closeMerges(ports, eventOf(trigger, repository, pull), policy, pull.merged === true);
  const named = runsFor(policy, { kind: 'pull_request' });
  for (const address of await listScopeAddresses(ports, repository, scopeOf(repository, at), named)) {
    const { plan, environment } = address;
    if (!(await hasHead(ports.table, scopeKey(address)))) continue;
    const { path } = await planOfScope(ports, policy.plans, address);
    if (await trigger.exists?.(buildPullRequestRun(trigger, repository, at, { plan, environment, path }))) continue;
    // mutation-point: pull-request.closed-run
    await createRun(ports, trigger.start, buildPullRequestRun(trigger, repository, at, { plan, environment, path }));
  }
}

export function buildPullRequestRun(
  { by, automatic }: RunTrigger,
  repository: Repository,
  at: PullRequestCommit,
  { plan, path, environment }: EventRun,
): NewRun {
  return {
    purpose: { name: 'release' },
    repository,
    plan: { name: plan, path },
    environment,
    scope: scopeOf(repository, at),
    commit: at.commit,
    branch: at.branch,
    pullRequest: at.number,
    triggeredBy: by,
    ...(automatic && { automatic }),
    options: { busy: 'wait' },
  };
}

const scopeOf = ({ defaultBranch }: Repository, { number, branch }: PullRequestCommit): string =>
  scopeName({ pullRequest: number, branch, defaultBranch });
