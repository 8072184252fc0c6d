/** The names and steps that the workflow's jobs share. */

import { Scalar } from 'yaml';
import { defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import { statePair } from '../../checkout/state-variables.ts';
import { githubJobId, reviewName } from '../../ci/workflow-names.ts';
import { githubLimits } from './host-limits.ts';
import { script } from './job-text.ts';
import { timeLimitMinutes } from './job-time.ts';
import type { Target, TargetPlan } from './pipeline.ts';
import { installScript } from './programs.ts';

export const runner = ({ time }: Target): object => ({
  'runs-on': 'ubuntu-latest',
  'timeout-minutes': timeLimitMinutes(time, githubLimits),
});

/** For a job that does not run Lockkeeper. The wait for its environment does not count. */
export const briefRunner: object = { 'runs-on': 'ubuntu-latest', 'timeout-minutes': 10 };

export const expression = (text: string): string => `\${{ ${text} }}`;
export const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/** Unlike the default, this lets a job run after one that was skipped. */
export const nothingFailed = '!failure() && !cancelled()';

/** GitHub refuses secrets whose names begin with `GITHUB_`. */
export const secretName = (variable: string): string => variable.replace(/^(?=GITHUB_)/i, 'SECRET_');

/** The prefix keeps them apart from the `Preview` and `Production` that hosting providers deploy to. */
export const ciEnvironment = ({ environment }: Target): string => `lockkeeper-${environment}`;
export const planEnvironment = (target: Target): string =>
  `${ciEnvironment(target)}${target.isProtected ? '-plan' : ''}`;
export const reviewEnvironment = ({ environment }: Target): string => `lockkeeper-${reviewName(environment)}`;

export const jobId = (verb: string, { environment, plans }: Target, plan?: TargetPlan): string =>
  [githubJobId(verb, environment), ...(plan && plans.length > 1 ? [plan.name] : [])].join('-');

/** The history tells an outdated commit from a new one. */
export function prepare({ programs }: Target, ref?: string): object[] {
  const checkout = new Scalar('actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1');
  checkout.comment = ' v7.0.1';
  const install = {
    name: `Install ${programs.map(({ program }) => program.name).join(', ')}`,
    run: script([...installScript(programs), 'echo "$tools" >> "$GITHUB_PATH"']),
  };
  return [
    { uses: checkout, with: { ref, 'fetch-depth': 0, 'persist-credentials': false } },
    ...(programs.length > 0 ? [install] : []),
  ];
}

export const secretsEnv = (variables: readonly string[]): object =>
  Object.fromEntries(variables.map((name) => [name, expression(`secrets.${secretName(name)}`)]));

/** The step accepts both forms of the state's secret. */
export const lockkeeper = (action: string, variables: readonly string[], inputs: object): object => ({
  uses: action,
  with: inputs,
  env: secretsEnv(variables.toSpliced(1, 0, ...statePair)),
});

export const selection = ({ environment }: Target, { path }: TargetPlan): object => ({
  environment,
  plan: path === defaultPlanPath ? undefined : path,
});

/** A plan that is valid for previews can be invalid in staging or production. A missing one fails the release too. */
export const queueStep = (target: Target, plan: TargetPlan, action: string): object => ({
  if: "github.event_name == 'merge_group'",
  uses: action,
  with: { command: 'validate', ...selection(target, plan) },
});

export const readChecks = ({ checks }: Target): object =>
  checks.length > 0 ? { checks: 'read', statuses: 'read' } : {};

/** What the job that approves reads from the step `release`. */
export const releaseOutputs: object = {
  status: expression('steps.release.outputs.status'),
  digest: expression('steps.release.outputs.digest'),
};
