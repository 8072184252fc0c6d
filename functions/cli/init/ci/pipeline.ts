/** What a repository's CI has to run, whatever the host. */

import { registry } from '../../../../shared/adapters/registry.ts';
import type { ActiveLine, Plan } from '../../../../shared/model/config/plan.ts';
import type {
  EnvironmentPolicy,
  PlanEvents,
  Policy,
  PolicyPlan,
  Soak,
} from '../../../../shared/model/config/policy.ts';
import { activateLines } from '../../../../shared/plan/activate.ts';
import { requiredChecks } from '../../../../shared/policy/checks/wait-for.ts';
import { notifySecrets } from '../../../../shared/policy/notify.ts';
import { environmentPolicy, isProtected } from '../../../../shared/policy/policy.ts';
import { soakIn } from '../../../../shared/policy/promotion.ts';
import { placeholderRelease } from '../../checkout/release.ts';
import { stateVariable } from '../../checkout/state-variables.ts';
import { type Runtime, runtimesOf } from '../../ci/runtimes.ts';
import { accessOf } from './access.ts';
import { type PinnedProgram, programsOf } from './programs.ts';

export type ReadPlan = PolicyPlan & { readonly plan: Plan };

/** One plan in one environment. */
export interface StagePlan {
  readonly name: string;
  /** From the repository root. */
  readonly path: string;
  /** The secret variables that its runs read, with the state's. */
  readonly variables: readonly string[];
}

/** An environment that an event applies to. */
export interface Stage {
  readonly environment: string;
  readonly isProtected: boolean;
  readonly plans: readonly StagePlan[];
  readonly programs: readonly PinnedProgram[];
  /** The interpreters that its lines start. */
  readonly runtimes: readonly Runtime[];
  readonly after?: EnvironmentPolicy['after'];
  /** What a commit must pass here, for all the environments that follow. */
  readonly soak?: Soak | undefined;
  readonly limits?: EnvironmentPolicy['previews'];
  /** The names in `wait_for`, also of other environments that its lines write to. */
  readonly checks: readonly string[];
  /** What the user has to add to its jobs. */
  readonly notes: readonly string[];
}

export interface Pipeline {
  readonly defaultBranch: string;
  readonly previews: readonly Stage[];
  readonly releases: readonly Stage[];
  readonly notes: readonly string[];
}

export interface Project {
  readonly root: string;
  readonly defaultBranch: string;
  readonly policy: Policy;
  readonly plans: readonly ReadPlan[];
  readonly notes: readonly string[];
}

export const variablesOf = (...stages: readonly Stage[]): string[] => [
  ...new Set(stages.flatMap(({ plans }) => plans.flatMap(({ variables }) => variables))),
];

/** One stage for each environment, even if both pull requests and pushes apply to it. */
export const environmentsOf = ({ previews, releases }: Pipeline): Stage[] =>
  [...Map.groupBy([...previews, ...releases], ({ environment }) => environment).values()].map((group) => ({
    ...(group[0] as Stage),
    plans: group.flatMap(({ plans }) => plans),
    programs: [...new Map(group.flatMap(({ programs }) => programs).map((one) => [one.program.name, one])).values()],
    runtimes: [...new Set(group.flatMap(({ runtimes }) => runtimes))],
    checks: group.flatMap(({ checks }) => checks),
  }));

/** The stage that a plan must pass before this one. */
export const upstreamOf = ({ after }: Stage, plan: StagePlan, releases: readonly Stage[]): Stage | undefined =>
  releases.find(
    ({ environment, plans }) => environment === after?.environment && plans.some(({ name }) => name === plan.name),
  );

/** Whether a soak in this stage ends with a check, which gets a job with the stage's secrets. */
export const hasLastCheck = (stage: Stage | undefined): boolean =>
  stage?.soak !== undefined && stage.soak.soakMs > 0 && stage.soak.verify.length > 0;

/** How long a commit waits before it enters the stage, in ms: the longest soak that is asked of its upstream. */
export const soakBefore = ({ after }: Stage, releases: readonly Stage[]): number =>
  releases.find(({ environment }) => environment === after?.environment)?.soak?.soakMs ?? after?.soakMs ?? 0;

export function pipelineOf(project: Project): Pipeline {
  const onPullRequest = stagesOf(project, 'pullRequest');
  // mutation-point: init.ci-protected-preview
  const previews = onPullRequest.filter((stage) => !stage.isProtected);
  const releases = stagesOf(project, 'push');
  const notes = [
    ...project.notes,
    ...onPullRequest.filter((stage) => !previews.includes(stage)).map(protectedPreviewNote),
    ...[...previews, ...releases].flatMap((stage) => stage.notes),
    ...previews.flatMap((stage) => exposedReceivers(project.policy, stage)),
    ...releases.flatMap((stage) => untrustedUpstream(project.policy, stage)),
  ];
  const { defaultBranch } = project;
  return { defaultBranch, previews, releases, notes: [...new Set(notes)] };
}

function stagesOf(project: Project, event: keyof PlanEvents): Stage[] {
  const runs = project.plans.flatMap((read) =>
    read.events[event].filter((name) => read.plan.environments.includes(name)).map((name) => ({ name, read })),
  );
  return [...Map.groupBy(runs, ({ name }) => name)].map(([environment, group]) =>
    stageOf(
      project,
      environment,
      group.map(({ read }) => read),
    ),
  );
}

function stageOf({ root, policy }: Project, environment: string, plans: readonly ReadPlan[]): Stage {
  const settings = environmentPolicy(policy, environment);
  const active = plans.map(({ name, path, plan }) => {
    const lines: readonly ActiveLine[] = activateLines(plan, placeholderRelease(environment, {}), registry);
    return { name, path, lines, access: accessOf(environment, lines, settings, notifySecrets(policy, environment)) };
  });
  const { programs, notes } = programsOf(root, active, settings);
  return {
    environment,
    isProtected: isProtected(policy, environment),
    plans: active.map(({ name, path, access }) => ({
      name,
      path,
      variables: [stateVariable, ...access.variables],
    })),
    programs,
    runtimes: runtimesOf(active.flatMap(({ lines }) => lines)),
    after: settings.after,
    soak: soakIn(policy, environment),
    limits: settings.previews,
    checks: checksOf(
      policy,
      environment,
      active.flatMap(({ lines }) => lines),
    ),
    notes: [...active.flatMap(({ access }) => access.notes), ...notes],
  };
}

function checksOf(policy: Policy, environment: string, lines: readonly ActiveLine[]): string[] {
  const release = placeholderRelease(environment, {});
  const written = lines.flatMap(
    ({ adapter, op, params, provider }) =>
      registry.find(adapter, op)?.writesEnvironment(params, provider, release) ?? [],
  );
  return [...new Set(requiredChecks(policy, [environment, ...written])?.checks.map(({ name }) => name))];
}

const protectedPreviewNote = ({ environment }: Stage): string =>
  `Pull requests get no job for ${environment}: it is protected, and their code must not hold its secrets.`;

const untrustedUpstream = (policy: Policy, { environment, after, ...stage }: Stage): string[] =>
  stage.isProtected && after && !isProtected(policy, after.environment)
    ? [`Set \`protected: true\` for ${after.environment}: ${environment} trusts nothing that the preview role wrote.`]
    : [];

function exposedReceivers(policy: Policy, { environment }: Stage): string[] {
  const secrets = notifySecrets(policy, environment);
  if (secrets.length === 0) return [];
  return [
    `The jobs for ${environment} send notifications, so a pull request’s code can read ${secrets.join(', ')} there. Give them a receiver of their own, or leave ${environment} out of the entry’s \`environments\`.`,
  ];
}
