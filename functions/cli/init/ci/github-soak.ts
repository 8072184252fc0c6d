/**
 * The jobs between two environments. GitHub delays every job that names an environment with a wait timer, so the
 * soak's timer gets an environment that no other job names.
 */

import {
  briefRunner,
  ciEnvironment,
  expression,
  jobId,
  lockkeeper,
  nothingFailed,
  planEnvironment,
  prepare,
  readChecks,
  runner,
} from './github-steps.ts';
import type { Entry } from './job-text.ts';
import {
  environmentsOf,
  hasLastCheck,
  type Pipeline,
  soakBefore,
  type Target,
  type TargetPlan,
  variablesOf,
} from './pipeline.ts';

/** The way of one plan from an upstream into a target. */
interface Promotion {
  readonly target: Target;
  readonly plan: TargetPlan;
  readonly upstream: Target;
  /** The upstream's jobs. */
  readonly needs: readonly string[];
  /** The condition of the target's first job. */
  readonly starts: string;
}

/** The policy may have an environment such as `production-soak`, whose jobs must not get the timer. */
function soakEnvironment(target: Target, pipeline: Pipeline): string {
  const taken = environmentsOf(pipeline).map((one) => ciEnvironment(one).toLowerCase());
  let name = `${ciEnvironment(target)}-soak`;
  while (taken.includes(name.toLowerCase())) name += '-timer';
  return name;
}

const soakedTargets = ({ releases }: Pipeline): Target[] => releases.filter((one) => soakBefore(one, releases) > 0);

/** What the user has to know about each soak's timer. */
export const timerSteps = (pipeline: Pipeline): string[] =>
  soakedTargets(pipeline).map(
    (target) =>
      `Give ${soakEnvironment(target, pipeline)} a wait timer of ${Math.ceil(soakBefore(target, pipeline.releases) / 60_000)} minutes, or let \`state init\` add it. A private repository needs Enterprise for that. Without one, the daily job or Run workflow plans ${target.environment} afterwards.`,
  );

/** An earlier workflow without the soak's job needed the timer on the environment that plans. */
export const movedTimerNotes = (earlier: string, pipeline: Pipeline): string[] =>
  soakedTargets(pipeline)
    .filter((target) => !earlier.includes(soakEnvironment(target, pipeline)))
    .map(
      (target) =>
        `If ${planEnvironment(target)} has a wait timer, it also delays rollbacks and commands. Once the new workflow is merged, move it to ${soakEnvironment(target, pipeline)} under Settings > Environments.`,
    );

export function soakJobs(
  { target, plan, upstream, needs, starts }: Promotion,
  pipeline: Pipeline,
  action: string,
): Entry[] {
  if (!soakedTargets(pipeline).includes(target)) return [];
  const soak: Entry = {
    id: jobId('soak', target, plan),
    comment: [`Waits for the soak in ${upstream.environment}. Its environment needs a wait timer, and no secrets.`],
    body: {
      needs,
      if: expression(`${nothingFailed} && github.event_name == 'push'`),
      ...briefRunner,
      environment: soakEnvironment(target, pipeline),
      permissions: {},
      steps: [{ run: 'true' }],
    },
  };
  if (!hasLastCheck(upstream)) return [soak];
  const check = lockkeeper(action, variablesOf(upstream), { command: 'clean-up', environment: upstream.environment });
  const verify: Entry = {
    id: jobId('verify', target, plan),
    comment: [`Runs the last check of the soak, with the secrets of ${upstream.environment}. The next job judges it.`],
    body: {
      needs: [...needs, soak.id],
      if: expression(`${nothingFailed} && (${starts})`),
      ...runner(upstream),
      environment: planEnvironment(upstream),
      permissions: { contents: 'read', 'pull-requests': 'read', ...readChecks(upstream) },
      steps: [...prepare(upstream), { ...check, 'continue-on-error': true }],
    },
  };
  return [soak, verify];
}
