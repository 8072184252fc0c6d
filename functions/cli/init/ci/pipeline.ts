/** What a repository's CI has to run, whatever the host. */

import { registry } from '../../../../shared/adapters/registry.ts';
import { plannedRehearsals } from '../../../../shared/engine/plan-file/planned-rehearsals.ts';
import type { ActiveLine, Plan } from '../../../../shared/model/config/plan.ts';
import type {
  EnvironmentPolicy,
  PlanEvents,
  Policy,
  PolicyPlan,
  Soak,
  WaitForPolicy,
} from '../../../../shared/model/config/policy.ts';
import { activateLines } from '../../../../shared/plan/activate.ts';
import { requiredChecks } from '../../../../shared/policy/checks/wait-for.ts';
import { notifySecrets } from '../../../../shared/policy/notify.ts';
import { environmentPolicy, isProtected } from '../../../../shared/policy/policy.ts';
import { soakIn } from '../../../../shared/policy/promotion.ts';
import { placeholderRelease } from '../../checkout/release.ts';
import { stateVariable } from '../../checkout/state-variables.ts';
import { type Runtime, runtimesOf } from '../../ci/runtimes.ts';
import { accessOf, readAccessOf } from './access.ts';
import { type JobTime, jobTimeOf } from './job-time.ts';
import { type PinnedProgram, programsOf } from './programs.ts';

export type ReadPlan = PolicyPlan & { readonly plan: Plan };

/** One plan in one environment. */
export interface TargetPlan {
  readonly name: string;
  /** From the repository root. */
  readonly path: string;
  /** The secret variables that its runs read, with the state's. */
  readonly variables: readonly string[];
}

/** An environment that an event applies to. */
export interface Target {
  readonly environment: string;
  readonly isProtected: boolean;
  readonly plans: readonly TargetPlan[];
  readonly programs: readonly PinnedProgram[];
  /** The interpreters that its lines start. */
  readonly runtimes: readonly Runtime[];
  readonly time: JobTime;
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
  readonly previews: readonly Target[];
  /** The protected releases that a pull request plans. Their variables are the read-only ones. */
  readonly mergePreviews: readonly Target[];
  readonly releases: readonly Target[];
  readonly notes: readonly string[];
}

export interface Project {
  readonly root: string;
  readonly defaultBranch: string;
  readonly policy: Policy;
  readonly plans: readonly ReadPlan[];
  readonly notes: readonly string[];
}

export const variablesOf = (...targets: readonly Target[]): string[] => [
  ...new Set(targets.flatMap(({ plans }) => plans.flatMap(({ variables }) => variables))),
];

/** One target for each environment, even if both pull requests and pushes apply to it. */
export const environmentsOf = ({ previews, releases }: Pipeline): Target[] =>
  [...Map.groupBy([...previews, ...releases], ({ environment }) => environment).values()].map((group) => ({
    ...(group[0] as Target),
    plans: group.flatMap(({ plans }) => plans),
    programs: [...new Map(group.flatMap(({ programs }) => programs).map((one) => [one.program.name, one])).values()],
    runtimes: [...new Set(group.flatMap(({ runtimes }) => runtimes))],
    checks: group.flatMap(({ checks }) => checks),
    time: {
      worstMinutes: Math.max(...group.map(({ time }) => time.worstMinutes)),
      declaredMinutes: Math.max(...group.map(({ time }) => time.declaredMinutes)),
    },
  }));

/** The target that a plan must pass before this one. */
export const upstreamOf = ({ after }: Target, plan: TargetPlan, releases: readonly Target[]): Target | undefined =>
  releases.find(
    ({ environment, plans }) => environment === after?.environment && plans.some(({ name }) => name === plan.name),
  );

/** Whether a soak in this target ends with a check, which gets a job with the target's secrets. */
export const hasLastCheck = (target: Target | undefined): boolean =>
  target?.soak !== undefined && target.soak.soakMs > 0 && target.soak.verify.length > 0;

/** How long a commit waits before it enters the target, in ms: the longest soak that is asked of its upstream. */
export const soakBefore = ({ after }: Target, releases: readonly Target[]): number =>
  releases.find(({ environment }) => environment === after?.environment)?.soak?.soakMs ?? after?.soakMs ?? 0;

export function pipelineOf(project: Project): Pipeline {
  const onPullRequest = targetsOf(project, 'pullRequest');
  // mutation-point: init.ci-protected-preview
  const previews = onPullRequest.filter((target) => !target.isProtected);
  const releases = targetsOf(project, 'push');
  const mergePreviews = releases
    .filter((target) => target.isProtected && environmentPolicy(project.policy, target.environment).plansInCi)
    .map((target) => mergePreviewOf(project, target));
  const notes = [
    ...project.notes,
    ...onPullRequest.filter((target) => !previews.includes(target)).map(protectedPreviewNote),
    ...[...previews, ...releases, ...mergePreviews].flatMap((target) => target.notes),
    ...unusedOptIns(project.policy, mergePreviews),
    ...previews.flatMap((target) => exposedReceivers(project.policy, target)),
    ...releases.flatMap((target) => untrustedUpstream(project.policy, target)),
  ];
  const { defaultBranch } = project;
  return { defaultBranch, previews, mergePreviews, releases, notes: [...new Set(notes)] };
}

function targetsOf(project: Project, event: keyof PlanEvents): Target[] {
  const runs = project.plans.flatMap((read) =>
    read.events[event].filter((name) => read.plan.environments.includes(name)).map((name) => ({ name, read })),
  );
  return [...Map.groupBy(runs, ({ name }) => name)].map(([environment, group]) =>
    targetOf(
      project,
      environment,
      group.map(({ read }) => read),
    ),
  );
}

function targetOf({ root, policy }: Project, environment: string, plans: readonly ReadPlan[]): Target {
  const settings = environmentPolicy(policy, environment);
  const active = plans.map(({ name, path, plan }) => {
    const lines = linesIn(plan, environment);
    const rehearsals = plannedRehearsals({ registry }, policy, { ...plan, environment, lines });
    const users = [...lines, ...rehearsals.flatMap(({ accounts }) => accounts)];
    const access = accessOf(environment, users, settings, notifySecrets(policy, environment));
    return { name, path, lines, rehearsals: rehearsals.length, access };
  });
  const { programs, notes } = programsOf(root, active, settings);
  const lines = active.flatMap((plan) => plan.lines);
  const waitFor = waitForOf(policy, environment, lines);
  const upstream = settings.after && environmentPolicy(policy, settings.after.environment);
  return {
    environment,
    isProtected: isProtected(policy, environment),
    plans: active.map(({ name, path, access }) => ({
      name,
      path,
      variables: [stateVariable, ...access.variables],
    })),
    programs,
    runtimes: runtimesOf(lines),
    time: jobTimeOf(active, settings, waitFor?.timeoutMs ?? 0, upstream),
    after: settings.after,
    soak: soakIn(policy, environment),
    limits: settings.previews,
    checks: [...new Set(waitFor?.checks.map(({ name }) => name))],
    notes: [...active.flatMap(({ access }) => access.notes), ...notes],
  };
}

const linesIn = (plan: Plan, environment: string): readonly ActiveLine[] =>
  activateLines(plan, placeholderRelease(environment, {}), registry);

function mergePreviewOf({ policy, plans }: Project, release: Target): Target {
  const { environment } = release;
  const settings = environmentPolicy(policy, environment);
  const active = plans
    .filter(({ name }) => release.plans.some((one) => one.name === name))
    .map(({ name, path, plan }) => ({
      name,
      path,
      access: readAccessOf(environment, linesIn(plan, environment), settings),
    }));
  return {
    ...release,
    plans: active.map(({ access, ...plan }) => ({ ...plan, variables: [stateVariable, ...access.variables] })),
    notes: active.flatMap(({ access }) => access.notes),
  };
}

const unusedOptIns = ({ environments }: Policy, mergePreviews: readonly Target[]): string[] =>
  Object.entries(environments)
    .filter(([name, { plansInCi }]) => plansInCi && !mergePreviews.some(({ environment }) => environment === name))
    .map(([name]) => `${name} gets no merge preview: only a protected environment that a push releases can have one.`);

function waitForOf(policy: Policy, environment: string, lines: readonly ActiveLine[]): WaitForPolicy | undefined {
  const release = placeholderRelease(environment, {});
  const written = lines.flatMap(
    ({ adapter, op, params, provider }) =>
      registry.find(adapter, op)?.writesEnvironment(params, provider, release) ?? [],
  );
  return requiredChecks(policy, [environment, ...written]);
}

const protectedPreviewNote = ({ environment }: Target): string =>
  `Pull requests get no job for ${environment}: it is protected, and their code must not hold its secrets.`;

const untrustedUpstream = (policy: Policy, { environment, after, ...target }: Target): string[] =>
  target.isProtected && after && !isProtected(policy, after.environment)
    ? [`Set \`protected: true\` for ${after.environment}: ${environment} trusts nothing that the preview role wrote.`]
    : [];

function exposedReceivers(policy: Policy, { environment }: Target): string[] {
  const secrets = notifySecrets(policy, environment);
  if (secrets.length === 0) return [];
  return [
    `The jobs for ${environment} send notifications, so a pull request’s code can read ${secrets.join(', ')} there. Give them a receiver of their own, or leave ${environment} out of the entry’s \`environments\`.`,
  ];
}
