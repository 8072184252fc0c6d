/** Before an apply on PostgreSQL, the last check of its commit's soak upstream. */

import { readPlanLines } from '../../../../../shared/engine/plan-file/plan-lines.ts';
import { type Problem, problemOf } from '../../../../../shared/errors/error.ts';
import { endsTheRun } from '../../../../../shared/lifecycle/plan/load-plan.ts';
import type { Run } from '../../../../../shared/model/run/run.ts';
import { mainScope } from '../../../../../shared/plan/scope.ts';
import { environmentPolicy, isProtected } from '../../../../../shared/policy/policy.ts';
import type { Ports } from '../../../../../shared/runtime/ports.ts';
import { loadPolicy } from '../../../../../shared/store/repositories/load-policy.ts';
import { upstreamRefusal } from '../../../../../shared/store/sides/environment-side.ts';
import { runtimesOf } from '../../../ci/runtimes.ts';
import type { Context } from '../../../model/context.ts';
import { failedCheckWarning } from '../../../output/other-run.ts';
import { type CheckPlan, loadCheck, ownJobReason } from '../postgres/check-needs.ts';
import { type CheckJob, dueCandidate, runLastCheck } from './last-check.ts';

type Apply = Parameters<typeof readPlanLines>[1];

/**
 * Runs that check if it needs nothing of the upstream's own jobs, and waits for a job that is running it. The apply's
 * gate then judges the result (P14).
 * @returns a warning if the check has failed, or is left to a job of the upstream.
 */
export async function runUpstreamCheck(
  job: CheckJob,
  apply: Apply,
  { environment: variables }: Pick<Context, 'environment'>,
): Promise<Problem[]> {
  const { store, workers } = job.sessions.current();
  if (!workers || apply.scope !== mainScope) return [];
  const ports = workers.ports();
  const policy = await loadPolicy(ports, apply.repository).catch(leaveToRun);
  const upstream = policy && environmentPolicy(policy, apply.environment).after?.environment;
  if (!upstream || (await upstreamRefusal(store.table, apply, upstream, isProtected(policy, upstream)))) return [];
  const at = { repository: apply.repository, plan: apply.plan, environment: upstream };
  const candidate = await dueCandidate(store, at);
  if (candidate?.commit !== apply.commit) return [];
  const own = await readPlanLines(ports, apply).catch(leaveToRun);
  // Another plan file could have any lines, and its soak would not count.
  if (own?.hash !== candidate.planHash) return [];
  const installed = variables['GITLAB_CI'] === 'true' ? runtimesOf(own.lines) : undefined;
  const { run, obstacle } = (await runLastCheck(job, at, (check) => obstacleTo(ports, check, installed))) ?? {};
  return [...(obstacle ? [obstacle] : []), ...(run?.outcome === 'failed' ? [failedCheckWarning(run)] : [])];
}

/** The apply meets the same error, and reports it. */
function leaveToRun(error: unknown): undefined {
  const problem = problemOf(error);
  if (!endsTheRun(problem) && problem.code !== 'CODE_HOST') throw error;
}

/** @param installed the interpreters that this job has, if its workflow installs only those of its own lines. */
async function obstacleTo(ports: Ports, check: Run, installed?: readonly string[]): Promise<Problem | undefined> {
  const plan = await loadCheck(ports, check);
  const why =
    typeof plan === 'string'
      ? `its plan does not load in this job. ${plan.replace(/\.$/, '')}`
      : ((await ownJobReason(ports, check, plan)) ?? lackedRuntime(plan, installed));
  if (why === undefined) return undefined;
  const upstream = check.environment;
  return {
    code: 'PROMOTION_PENDING',
    message: `Only a job of ${upstream} can run the last check, because ${why}.`,
    hint: `The daily jobs of ${upstream} run it, and so does running all jobs of this release again. A newly generated workflow has a job for it.`,
  };
}

function lackedRuntime({ lines }: CheckPlan, installed?: readonly string[]): string | undefined {
  const lacked = installed && runtimesOf(lines).find((name) => !installed.includes(name));
  return lacked && `it needs ${lacked}, which this job does not install`;
}
