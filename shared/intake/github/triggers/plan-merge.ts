/** Starts the merge previews of a pull request's head, and says in its comment what to expect. */

import { readerAt } from '../../../advice/reader.ts';
import { everyProblem } from '../../../errors/details.ts';
import type { Problem } from '../../../errors/error.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { planFileAt } from '../../../plan/plan-path.ts';
import { canPlanBeforeMerge, mergeRuns } from '../../../policy/after-merge.ts';
import { isProtected, policyOf, runsFor } from '../../../policy/policy.ts';
import { concernsPlan } from '../../../policy/previews.ts';
import type { PullRequest, Repository } from '../../../ports/code-host.ts';
import { afterMergeName } from '../../../render/github/after-merge.ts';
import { renderUnconcerned } from '../../../render/github/neutral-checks.ts';
import {
  announceMerges,
  type MergeAnnouncement,
  type PullRequestEvent,
  replaceMerges,
} from '../../../reporting/publish/github/merge-comment.ts';
import { maskProblem } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { createRun, type NewRun, runIdOf } from '../../../store/runs/create-run.ts';
import { buildDefaultBranchRun, type RunTrigger } from '../../requests/trigger.ts';
import { postMergeCheck, showPlannedLater } from './planned-later.ts';

const howToAllow =
  'Planning before the merge is turned off. To see the plan here, set `plan_on_pull_request` or `read_credentials` for this environment in the default branch’s policy.';
const howToRepeat = 'This commit’s plan is only on its check. To see it here, re-run that check.';

/**
 * Previews a merge in each environment that runs on push but not on pull requests. If the policy allows planning before the merge, starts a
 * plan-only run in the default branch's scope. Otherwise publishes a check that lists the lines.
 * @param previewed the plans for which the same event has started a preview.
 */
export async function planMerge(
  ports: Ports,
  trigger: RunTrigger,
  repository: Repository,
  policy: Policy,
  pull: PullRequest,
  previewed: readonly string[] = [],
): Promise<void> {
  const commit = pull.head.sha;
  const start = `${trigger.start}#after-merge`;
  let changed: Promise<readonly string[] | undefined> | undefined;
  const isConcerned = async (name: string): Promise<boolean> => {
    const plan = policy.plans.find((listed) => listed.name === name);
    if (!plan?.paths) return true;
    changed ??= ports.codeHost.changedFiles?.(repository, commit, repository.defaultBranch);
    return concernsPlan(plan, await changed);
  };
  const [toStart, unplanned, announced]: [NewRun[], NewRun[], MergeAnnouncement[]] = [[], [], []];
  for (const each of mergeRuns(policy, repository.defaultBranch)) {
    const { plan, environment, path } = each;
    const target = { plan, environment, commit };
    const run: NewRun = {
      ...buildDefaultBranchRun(trigger, repository, each, commit),
      purpose: { name: 'merge-preview' },
    };
    if (await trigger.exists?.(run)) {
      announced.push({ target, notice: { is: 'unplanned', how: howToRepeat }, hasRun: true });
    } else if (!(await isConcerned(plan))) {
      await postMergeCheck(ports, run, renderUnconcerned(afterMergeName(plan, environment)));
    } else if (!canPlanBeforeMerge(policy, environment)) {
      const problems = await showPlannedLater(ports, run, policy);
      const reader = readerAt(ports, 'comment', { environment, plan: path });
      if (problems?.length) announced.push({ target, notice: { is: 'failed', problems, reader } });
      else if (problems && isProtected(policy, environment)) unplanned.push(run);
    } else if (await planFileAt(ports.codeHost, repository, path, commit)) {
      toStart.push(run);
      announced.push({ target, notice: { is: 'planning' }, run: runIdOf(start, run) });
    }
  }
  // One notice covers all plans of an environment.
  for (const environment of new Set(unplanned.map((run) => run.environment)))
    announced.push({ target: { plan: '', environment, commit }, notice: { is: 'unplanned', how: howToAllow } });
  const hasPreview = unplanned.some(({ plan }) => previewed.includes(plan.name));
  const event = { repository, pullRequest: pull.number, receivedAt: trigger.receivedAt };
  await announceMerges(ports, event, policy, announced, hasPreview);
  for (const run of toStart) await createRun(ports, start, run);
}

/** An invalid policy starts no run, and does not say which comment has the merge previews. Those of the default environments are tried. */
export async function showUnplannableMerge(
  ports: Ports,
  event: PullRequestEvent,
  commit: string,
  broken: Problem,
): Promise<void> {
  const { defaultBranch } = event.repository;
  const defaults = [...runsFor(policyOf(), { kind: 'pull_request' }), ...mergeRuns(policyOf(), defaultBranch)];
  const problems = everyProblem(maskProblem(ports, broken));
  const notice = { is: 'job-failed', problems, reader: readerAt(ports, 'comment') } as const;
  for (const { environment } of defaults) await replaceMerges(ports, event, { environment, commit }, notice);
}
