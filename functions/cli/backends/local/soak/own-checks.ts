/** A scheduled job ends the soaks of its own environment. */

import type { Problem } from '../../../../../shared/errors/error.ts';
import type { Run } from '../../../../../shared/model/run/run.ts';
import { isProtected } from '../../../../../shared/policy/policy.ts';
import { downstreamOf } from '../../../../../shared/policy/promotion.ts';
import type { Ports } from '../../../../../shared/runtime/ports.ts';
import { hasMoved } from '../../../../../shared/store/moves/move-mark.ts';
import type { StageTarget } from '../../../../../shared/store/promotion/stage.ts';
import { loadPolicy } from '../../../../../shared/store/repositories/load-policy.ts';
import { sideRefusal } from '../../../../../shared/store/sides/environment-side.ts';
import { listed } from '../../../../../shared/text/quoted.ts';
import type { SoakEnds } from '../../../model/session.ts';
import { failedCheckWarning } from '../other-runs.ts';
import { loadCheck, missingVariables } from './check-needs.ts';
import { type CheckJob, dueCandidate, runLastCheck } from './last-check.ts';

/**
 * Runs the last checks that are due in an environment, whose credentials the job has.
 * @param plan the only plan to cover.
 */
export async function runOwnChecks(
  job: CheckJob,
  { repository, environment }: Pick<StageTarget, 'repository' | 'environment'>,
  plan?: string,
): Promise<SoakEnds> {
  const ends = { checks: [] as SoakEnds['checks'][number][], warnings: [] as Problem[] };
  const { store, workers } = job.sessions.current();
  const ports = workers?.ports();
  const policy = ports && (await loadPolicy(ports, repository));
  if (!ports || !policy || downstreamOf(policy, environment).length === 0) return ends;
  const use = { repository: repository.id, environment, isProtected: isProtected(policy, environment) };
  if ((await sideRefusal(store.table, { ...use, access: 'write' })) || (await hasMoved(store.table, repository.id)))
    return ends;
  for (const { name } of policy.plans.filter((one) => (plan ?? one.name) === one.name)) {
    const at = { repository, environment, plan: { name } };
    if (!(await dueCandidate(store, at))) continue;
    const { run, obstacle } = (await runLastCheck(job, at, (check) => lackOf(ports, check))) ?? {};
    if (obstacle) ends.warnings.push(obstacle);
    if (run?.outcome === 'failed') ends.warnings.push(failedCheckWarning(run));
    if (run?.outcome)
      ends.checks.push({ plan: name, environment, commit: run.commit, run: run.id, outcome: run.outcome });
  }
  return ends;
}

/** A warning if the check would fail only because this job lacks something. */
export async function lackOf(ports: Ports, check: Run): Promise<Problem | undefined> {
  const plan = await loadCheck(ports, check);
  const missing = typeof plan === 'string' ? [] : missingVariables(ports, check, plan);
  if (typeof plan !== 'string' && missing.length === 0) return undefined;
  const why = typeof plan === 'string' ? plan : `This job lacks ${listed(missing)}.`;
  return {
    code: 'PROMOTION_PENDING',
    message: `The last check of commit ${check.commit.slice(0, 7)} in ${check.environment} was not run. ${why}`,
    hint: `Correct that, and run \`lockkeeper run retry ${check.id.slice(0, 12)}\` in a job of ${check.environment}.`,
  };
}
