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
import { hasLastCheck, type Stage, type StagePlan, variablesOf } from './pipeline.ts';

/** The way of one plan from an upstream into a stage. */
interface Promotion {
  readonly stage: Stage;
  readonly plan: StagePlan;
  readonly upstream: Stage;
  /** The upstream's jobs. */
  readonly needs: readonly string[];
  /** The condition of the stage's first job. */
  readonly starts: string;
}

/** A timer on the `-plan` environment would come after the upstream's last check, and would delay the stage's own. */
const hasSoakJob = (stage: Stage, upstream: Stage | undefined): boolean =>
  Boolean(upstream?.soak?.soakMs) && (hasLastCheck(upstream) || hasLastCheck(stage));

const soakEnvironment = (stage: Stage): string => `${ciEnvironment(stage)}-soak`;

/** The GitHub environment that needs the wait timer for the soak before this stage. */
export function timerEnvironment(stage: Stage, releases: readonly Stage[]): string {
  const upstream = releases.find(({ environment }) => environment === stage.after?.environment);
  return hasSoakJob(stage, upstream) ? soakEnvironment(stage) : planEnvironment(stage);
}

export function soakJobs({ stage, plan, upstream, needs, starts }: Promotion, action: string): Entry[] {
  if (!hasSoakJob(stage, upstream)) return [];
  const soak: Entry = {
    id: jobId('soak', stage, plan),
    comment: [`Waits for the soak in ${upstream.environment}. Its environment needs a wait timer, and no secrets.`],
    body: {
      needs,
      if: expression(`${nothingFailed} && github.event_name == 'push'`),
      ...runner,
      environment: soakEnvironment(stage),
      permissions: {},
      steps: [{ run: 'true' }],
    },
  };
  if (!hasLastCheck(upstream)) return [soak];
  const check = lockkeeper(action, variablesOf(upstream), { command: 'clean-up', environment: upstream.environment });
  const verify: Entry = {
    id: jobId('verify', stage, plan),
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
