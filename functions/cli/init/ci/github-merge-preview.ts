/** The jobs that plan a protected environment on a pull request. */
import { mergePreviewVerb } from '../../ci/workflow-names.ts';
import { jobId, prepare, queueStep, reviewEnvironment, runner, secretsEnv, selection } from './github-steps.ts';
import type { Entry } from './job-text.ts';
import type { Target, TargetPlan } from './pipeline.ts';

const onPullRequest = "github.event_name == 'pull_request'";

/**
 * It also runs for a label, because a skipped job would pass a required check that had failed.
 * It has no concurrency group: it only reads, and the comment takes only the plan of the pull request's head.
 */
export function mergePreviewJob(target: Target, plan: TargetPlan, action: string): Entry {
  const announce = {
    name: 'Withdraw the earlier plan from the comment',
    if: onPullRequest,
    uses: action,
    with: { command: 'merge-preview', announce: true, ...selection(target, plan) },
  };
  const preview = {
    name: 'Lockkeeper',
    if: onPullRequest,
    uses: action,
    with: { command: 'merge-preview', ...selection(target, plan) },
    env: secretsEnv(plan.variables),
  };
  return {
    id: jobId(mergePreviewVerb, target, plan),
    comment: [
      `Plans what the merge would change in ${target.environment}. Every pull request can read this job's secrets,`,
      'so they must be read-only. In a merge queue, it only validates.',
    ],
    body: {
      if: `(${onPullRequest} && github.event.action != 'closed') || github.event_name == 'merge_group'`,
      ...runner(target),
      environment: reviewEnvironment(target),
      permissions: { contents: 'read', 'pull-requests': 'write' },
      steps: [announce, ...prepare(target), preview, queueStep(target, plan, action)],
    },
  };
}
