import type { InboundEventOf } from '../../../../events/inbound-event.ts';
import { readPlanLines } from '../../../engine/plan-file/plan-lines.ts';
import { planFileAt } from '../../../plan/plan-path.ts';
import { mergeRuns } from '../../../policy/after-merge.ts';
import { policyOf, runsFor } from '../../../policy/policy.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { afterMergeName } from '../../../render/github/after-merge.ts';
import { checkName } from '../../../render/github/check.ts';
import {
  type QueueCheck,
  renderInvalidInQueue,
  renderMissingInQueue,
  renderValidInQueue,
} from '../../../render/github/merge-group.ts';
import { renderInvalidPolicy } from '../../../render/github/policy-check.ts';
import { completedCheck, postCheck } from '../../../reporting/publish/outbox/outbox-check.ts';
import { maskProblem } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';
import type { NewRun } from '../../../store/runs/create-run.ts';
import { findPolicy } from '../../requests/policy.ts';
import { unlessTransient } from '../../requests/transient.ts';
import { buildDefaultBranchRun, type RunTrigger } from '../../requests/trigger.ts';
import { buildPullRequestRun, targetsDefaultBranch } from './pull-request.ts';
import { showNothingToDo } from './skipped-checks.ts';

const queueBranch = /^gh-readonly-queue\/.+\/pr-(\d+)-[0-9a-f]+$/;

/** Whether this names a merge queue's temporary branch. The checks of a merge group carry it as their external id. */
export const isQueueBranch = (name: string): boolean => queueBranch.test(name);

/**
 * Reports a pull request's check names on the merge queue's commit. GitHub queues a pull request only after its required checks pass, so this
 * only validates the merged plan files. It starts no run and reads no secret.
 */
export async function checkMergeGroup(
  ports: Ports,
  trigger: RunTrigger,
  repository: Repository,
  { branch, sha: commit }: InboundEventOf<'merge_group'>['mergeGroup'],
): Promise<void> {
  const number = Number(queueBranch.exec(branch)?.[1]);
  // GitHub must confirm the commit: otherwise a forged event could pass the required check of any pull request.
  const queued = number > 0 && (await ports.codeHost.branchTip(repository, branch)) === commit;
  const pull = queued ? await ports.codeHost.pullRequest(repository, number) : undefined;
  if (!pull)
    return ports.log.info('ignored a merge group that is not in the queue', { repository: repository.id, commit });

  // An invalid policy names no checks. Failing the default ones spares most queues a time-out.
  const { policy = policyOf(), broken } = await findPolicy(ports, repository);
  const report = async (name: string, run: NewRun): Promise<void> => {
    const check = broken ? renderInvalidPolicy(maskProblem(ports, broken)) : await validate(ports, run);
    await postCheck(ports, repository, completedCheck({ ...check, name }, commit, branch));
  };
  const previews = runsFor(policy, { kind: 'pull_request' });
  if (previews.length === 0) await showNothingToDo(ports, repository, policy, commit);
  const at = { number, commit, branch: pull.head.branch };
  for (const each of previews)
    await report(checkName(each.plan, each.environment), buildPullRequestRun(trigger, repository, at, each));
  if (!targetsDefaultBranch(repository, pull)) return;
  for (const each of mergeRuns(policy, repository.defaultBranch))
    await report(afterMergeName(each.plan, each.environment), buildDefaultBranchRun(trigger, repository, each, commit));
}

async function validate(ports: Ports, run: NewRun): Promise<QueueCheck> {
  const { path } = run.plan;
  if (!(await planFileAt(ports.codeHost, run.repository, path, run.commit))) return renderMissingInQueue(path);
  try {
    await readPlanLines(ports, run);
    return renderValidInQueue(path);
  } catch (error) {
    return renderInvalidInQueue(path, maskProblem(ports, unlessTransient(error)));
  }
}
