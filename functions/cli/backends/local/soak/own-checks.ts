/** A scheduled job ends the soaks of its own environment. */

import type { Problem } from '../../../../../shared/errors/error.ts';
import { isProtected } from '../../../../../shared/policy/policy.ts';
import { downstreamOf } from '../../../../../shared/policy/promotion.ts';
import { hasMoved } from '../../../../../shared/store/moves/move-mark.ts';
import type { StageTarget } from '../../../../../shared/store/promotion/stage.ts';
import { loadPolicy } from '../../../../../shared/store/repositories/load-policy.ts';
import { sideRefusal } from '../../../../../shared/store/sides/environment-side.ts';
import type { SoakEnds } from '../../../model/session.ts';
import { failedCheckWarning } from '../../../output/other-run.ts';
import { lackOf } from '../postgres/check-needs.ts';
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
