/** The workflow's rollback jobs, which its "Run workflow" form starts. */

import {
  expression,
  jobId,
  lockkeeper,
  planEnvironment,
  prepare,
  releaseOutputs,
  runner,
  selection,
} from './github-steps.ts';
import type { Entry } from './job-text.ts';
import type { Target, TargetPlan } from './pipeline.ts';

/** The form shows only the descriptions, and advice names the flags. */
const flags = {
  to: { description: 'Rollback --to: the commit, tag or run to return to, if not the previous release.' },
  include: { description: 'Rollback --include: lines that go back even if they delete something or run a command.' },
  exclude: { description: 'Rollback --exclude: lines that stay as they are.' },
  reconcile: {
    description: 'Rollback --reconcile: overwrite changes that were made by hand.',
    type: 'boolean',
    default: false,
  },
  reason: { description: 'Rollback --reason: why it is needed.' },
};

/** A choice, because the form has no room for another input. */
const dryRunOf = (job: string): string => `${job} (dry run)`;

export const choosesRollback = "startsWith(inputs.rollback, 'rollback-')";

export const hasRollbackOption =
  'inputs.to || inputs.include || inputs.exclude || inputs.reconcile == true || inputs.reason';

export function rollbackInputs(releases: readonly Target[]): object {
  const jobs = releases.flatMap((target) => target.plans.map((plan) => jobId('rollback', target, plan)));
  const rollback = {
    description: 'What to roll back. A dry run only shows what would go back.',
    type: 'choice',
    options: ['nothing', ...jobs.flatMap((job) => [job, dryRunOf(job)])],
    default: 'nothing',
  };
  return jobs.length === 0 ? {} : { rollback, ...flags };
}

/** Its concurrency group is its own, so that it need not wait for a dry run, or for a release that waits for its checks. */
export function rollbackJob(target: Target, plan: TargetPlan, action: string): Entry {
  const id = jobId('rollback', target, plan);
  const isDryRun = `inputs.rollback == '${dryRunOf(id)}'`;
  // The workflow may pin an older Action, which would ignore the input `dry-run` and roll back.
  const command = expression(`${isDryRun} && 'plan-rollback' || 'rollback'`);
  const inputs = {
    ...{ command, ...selection(target, plan), ...(target.plans.length > 1 && { plan: plan.name }) },
    ...Object.fromEntries(Object.keys(flags).map((name) => [name, expression(`inputs.${name}`)])),
    ...{ wait: true, 'if-approval-required': 'continue' },
  };
  return {
    id,
    comment: [`${target.isProtected ? 'Plans the return of' : 'Returns'} ${target.environment} to an earlier release.`],
    body: {
      if: `(inputs.rollback == '${id}' || ${isDryRun}) && !inputs.digest && !inputs.command`,
      ...runner(target),
      environment: planEnvironment(target),
      permissions: { contents: 'read' },
      concurrency: { group: `lockkeeper-${expression('inputs.rollback')}`, 'cancel-in-progress': false },
      outputs: target.isProtected ? releaseOutputs : undefined,
      steps: [...prepare(target), { id: 'release', ...lockkeeper(action, plan.variables, inputs) }],
    },
  };
}
