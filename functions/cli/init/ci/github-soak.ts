/** The jobs between two environments. A job has the secrets and the wait timer of only one GitHub environment. */

import {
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
import { hasLastCheck, type Target, type TargetPlan, variablesOf } from './pipeline.ts';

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

/** A timer on the `-plan` environment would come after the upstream's last check, and would delay the target's own. */
const hasSoakJob = (target: Target, upstream: Target | undefined): boolean =>
  Boolean(upstream?.soak?.soakMs) && (hasLastCheck(upstream) || hasLastCheck(target));

const soakEnvironment = (target: Target): string => `${ciEnvironment(target)}-soak`;

/** The GitHub environment that needs the wait timer for the soak before this target. */
export function timerEnvironment(target: Target, releases: readonly Target[]): string {
  const upstream = releases.find(({ environment }) => environment === target.after?.environment);
  return hasSoakJob(target, upstream) ? soakEnvironment(target) : planEnvironment(target);
}

export function soakJobs({ target, plan, upstream, needs, starts }: Promotion, action: string): Entry[] {
  if (!hasSoakJob(target, upstream)) return [];
  const soak: Entry = {
    id: jobId('soak', target, plan),
    comment: [`Waits for the soak in ${upstream.environment}. Its environment needs a wait timer, and no secrets.`],
    body: {
      needs,
      if: expression(`${nothingFailed} && github.event_name == 'push'`),
      ...runner,
      environment: soakEnvironment(target),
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
      ...runner,
      environment: planEnvironment(upstream),
      permissions: { contents: 'read', 'pull-requests': 'read', ...readChecks(upstream) },
      steps: [...prepare(upstream), { ...check, 'continue-on-error': true }],
    },
  };
  return [soak, verify];
}
