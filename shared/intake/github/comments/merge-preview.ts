/** How comments on an open pull request reach its merge previews. */

import { usageError } from '../../../errors/error.ts';
import { retryRun } from '../../../lifecycle/control/retry.ts';
import { hasEnded } from '../../../model/phase/phase.ts';
import { purposeOfCommand } from '../../../model/run/purpose/command-purpose.ts';
import { hasPurpose } from '../../../model/run/purpose/purpose.ts';
import { planFileAt } from '../../../plan/plan-path.ts';
import { canPlanBeforeMerge, mergeRuns } from '../../../policy/after-merge.ts';
import { isExcludedBot, runsFor } from '../../../policy/policy.ts';
import type { PullRequest } from '../../../ports/code-host.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { loadPolicy } from '../../../store/repositories/load-policy.ts';
import { type NewRun, runIdOf } from '../../../store/runs/create-run.ts';
import { recentRuns } from '../../../store/runs/latest-runs.ts';
import { readIntactRun } from '../../../store/runs/run-store.ts';
import { buildDefaultBranchRun, triggerOf } from '../../requests/trigger.ts';
import { previewMerge, targetsDefaultBranch } from '../triggers/pull-request.ts';
import type { CommentRequest } from './request.ts';
import { findTarget, ownScopes, selectScopes, startOf } from './scopes.ts';

/**
 * The pull request's own scopes and, for a plan, the merge previews that the policy allows.
 * @throws LockkeeperError USAGE if the command could only act after the merge.
 */
export async function openScopes(
  ports: Ports,
  request: CommentRequest,
  pull: PullRequest,
  verb: 'plan' | 'apply',
): Promise<NewRun[]> {
  const { event, repository } = request;
  const scopes = await ownScopes(ports, request, pull);
  if (!targetsDefaultBranch(repository, pull)) return scopes;
  const policy = await loadPolicy(ports, repository);
  const later = mergeRuns(policy, repository.defaultBranch);
  const { sha, branch } = pull.head;
  const previewed = verb === 'plan' && !isExcludedBot(policy, pull) ? later : [];
  for (const each of previewed.filter(({ environment }) => canPlanBeforeMerge(policy, environment))) {
    if (!(await planFileAt(ports.codeHost, repository, each.path, sha))) continue;
    const run = buildDefaultBranchRun(triggerOf(event), repository, each, sha);
    // mutation-point: selection.merge-preview
    const purpose = purposeOfCommand('plan', { hostBranch: branch });
    scopes.push({ ...run, purpose });
  }
  const env = event.comment.only?.env;
  const isAsked = ({ environment }: Pick<NewRun, 'environment'>): boolean => (env ?? environment) === environment;
  const asked = later.find(isAsked);
  if (!asked || [...scopes, ...runsFor(policy, { kind: 'pull_request' })].some(isAsked)) return scopes;
  const canOptIn = verb === 'plan' && !canPlanBeforeMerge(policy, asked.environment);
  const optIn = canOptIn ? ' To plan before a merge, set `plan_on_pull_request` in lockkeeper.yaml.' : '';
  throw usageError(
    `This pull request is ${verb === 'plan' ? 'planned' : 'applied'} in ${asked.environment} only after its merge.`,
    `Merge it, then post the command again.${optIn}`,
  );
}

/**
 * Handles a `plan` comment without `--only` as a re-run of the merge previews, so the commenter does not become an author who may not approve.
 * One that is still running is left alone. Returns false if the pull request has none to repeat.
 * @throws LockkeeperError USAGE if the flags match nothing, or the policy allows no planning.
 */
export async function replanMerge(ports: Ports, request: CommentRequest): Promise<boolean> {
  const { event, repository } = request;
  const target = await findTarget(ports, request);
  const { pull } = target;
  const scopes = pull.open ? await openScopes(ports, request, pull, 'plan') : [];
  const merges = scopes.filter(({ purpose }) => purpose.name === 'branch-plan');
  if (merges.length === 0) return false;
  const selected = selectScopes(request, target, merges);
  const earlier = (await recentRuns(ports.table, repository.id)).filter(
    (run) =>
      hasPurpose(run, 'merge-preview') &&
      run.commit === pull.head.sha &&
      run.id !== runIdOf(startOf(request, run), run),
  );
  const latestOf = ({ plan, environment }: NewRun) =>
    earlier.find((run) => run.plan.name === plan.name && run.environment === environment);
  const exists = async (run: NewRun): Promise<boolean> => latestOf(run) !== undefined;
  await previewMerge(ports, { ...triggerOf(event), exists }, repository, pull, pull.head.sha);
  for (const { id } of selected.flatMap((scope) => latestOf(scope) ?? [])) {
    const run = await readIntactRun(ports.table, id);
    if (run && hasEnded(run)) await retryRun(ports, { ...run, repository }, startOf(request, run), event.sender.login);
  }
  return true;
}

/** Repeats the merge previews of a pull request for which the policy runs nothing else. Returns whether it has any. */
export async function retryMergePreviews(
  ports: Ports,
  { event, repository }: CommentRequest,
  pull: PullRequest,
): Promise<boolean> {
  if (!targetsDefaultBranch(repository, pull)) return false;
  const policy = await loadPolicy(ports, repository);
  if (runsFor(policy, { kind: 'pull_request' }).length > 0) return false;
  for (const { path } of mergeRuns(policy, repository.defaultBranch)) {
    if (!(await planFileAt(ports.codeHost, repository, path, pull.head.sha))) continue;
    await previewMerge(ports, triggerOf(event), repository, pull, pull.head.sha);
    return true;
  }
  return false;
}
