/** The jobs that run a command from the workflow's "Run workflow" form. */
import { byHand } from '../../github-settings/settings.ts';
import {
  ciEnvironment,
  expression,
  jobId,
  literal,
  lockkeeper,
  planEnvironment,
  prepare,
  readChecks,
  releaseOutputs,
  runner,
} from './github-steps.ts';
import type { Entry } from './job-text.ts';
import { environmentsOf, type Pipeline, type Target, variablesOf } from './pipeline.ts';

export function commandInputs(pipeline: Pipeline): object {
  const options = environmentsOf(pipeline).map(({ environment }) => environment);
  return {
    command: {
      description: 'A command, such as "resource recreate migrate --pr 7". An empty form runs the daily jobs.',
    },
    environment: { description: 'The environment for that command.', type: 'choice', options, default: options[0] },
  };
}

/** They have no concurrency group: joining one would cancel its queued job, and `cancel` must not wait for its run. */
export function commandJobs(target: Target, action: string): Entry[] {
  const { environment, isProtected } = target;
  const id = jobId('run', target);
  const step = (inputs: object): object => lockkeeper(action, variablesOf(target), inputs);
  const dispatch = { command: 'dispatch', environment, run: expression('inputs.command') };
  const run: Entry = {
    id,
    comment: [`Runs the form's command in ${environment}. No shell reads it.`],
    body: {
      if: `inputs.command && inputs.environment == ${literal(environment)}`,
      ...runner(target),
      environment: planEnvironment(target),
      permissions: { contents: 'read', 'pull-requests': isProtected ? 'read' : 'write', ...readChecks(target) },
      outputs: isProtected ? releaseOutputs : undefined,
      steps: [...prepare(target), { id: 'release', ...step({ ...dispatch, 'if-approval-required': 'continue' }) }],
    },
  };
  if (!isProtected) return [run];
  const hasStatus = (status: string): string => `needs.${id}.outputs.status == '${status}'`;
  const digest = expression(`needs.${id}.outputs.digest`);
  const approval: Entry = {
    id: jobId('approve-run', target),
    comment: ["Waits for the reviewers, then applies that command's plan, or runs a command such as `run confirm`."],
    body: {
      needs: [id],
      if: `${hasStatus('needs-review')} || (${hasStatus('awaiting')} && vars.${byHand} != 'true')`,
      ...runner(target),
      environment: ciEnvironment(target),
      permissions: { contents: 'read', actions: 'read', ...readChecks(target) },
      steps: [
        ...prepare(target),
        { if: hasStatus('awaiting'), ...step({ command: 'approve', environment, digest, wait: true }) },
        { if: hasStatus('needs-review'), ...step({ ...dispatch, reviewed: true }) },
      ],
    },
  };
  return [run, approval];
}
