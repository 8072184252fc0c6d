/** Keeps checks, comments and cards true when the chain changes after their run has published them. */

import { unlessUnreadable } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { hasEnded, isAwaitingApproval } from '../../model/phase/phase.ts';
import { type Candidate, isHeld, isHeldBack } from '../../model/promotion/promotion.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { StageAddress, StageTarget } from '../../store/promotion/stage.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { markUnpublished } from '../../store/runs/unpublished.ts';
import { isWholeRelease } from '../status/current-release.ts';
import { readLink, readUpstream } from '../status/read-link.ts';

/** The run's own step publishes, so that it cannot race with the run. One that is at work does so when it pauses. */
export async function publishAgain(ports: Ports, run: Run): Promise<void> {
  if (!modeOf(ports).publishes) return;
  await markUnpublished(ports, run);
  if (hasEnded(run) || isAwaitingApproval(run)) await queueStep(ports, run);
}

/** A hold that is set or lifted during a soak changes what the upstream check may promise, and the environment's own. */
export async function publishSoakAgain(ports: Ports, policy: Policy, at: StageAddress): Promise<void> {
  const candidate = (await unlessUnreadable(() => readUpstream(ports.table, policy, at)))?.stage.candidate;
  const applied = candidate && isHeld(candidate) ? await readIntactRun(ports.table, candidate.run) : undefined;
  if (applied) await publishAgain(ports, applied);
  if (!environmentPolicy(policy, at.environment).after || !modeOf(ports).publishes) return;
  for (const run of await heldBackRuns(ports, at)) await publishAgain(ports, run);
}

const maxHeldBack = 5;

/** The newest runs that promotion held back since the last release. A commit's other run, such as a hotfix, has taken over its check. */
async function heldBackRuns(ports: Ports, at: StageAddress): Promise<Run[]> {
  const recent = (await recentRuns(ports.table, at.repository.id)).filter(
    (run) =>
      run.plan.name === at.plan.name &&
      run.environment === at.environment &&
      run.scope === mainScope &&
      isWholeRelease(run),
  );
  // The index may lag.
  const link = await unlessUnreadable(() => readLink(ports, at));
  const admitted = new Set(
    [...recent, ...(link?.runs ?? [])].filter((run) => !isHeldBack(run)).map(({ commit }) => commit),
  );
  const end = recent.findLastIndex(({ commit }) => commit === link?.released);
  const waiting = recent.slice(0, end < 0 ? undefined : end).filter(({ commit }) => !admitted.has(commit));
  return waiting.filter((run) => waiting.find(({ commit }) => commit === run.commit) === run).slice(0, maxHeldBack);
}

/** Updates the messages that a candidate's new state outdates: of its own apply, and of the environments that wait for it. */
export async function publishNews(
  ports: Ports,
  at: StageTarget,
  { commit, state, stop, checks, run: apply }: Candidate,
  downstream: readonly string[],
): Promise<void> {
  if (!modeOf(ports).publishes) return;
  const isRestarted = state === 'soaking' && checks.some(({ run }) => run !== apply);
  const applied = isRestarted || (stop && stop.run !== apply) ? await readIntactRun(ports.table, apply) : undefined;
  if (applied) await publishAgain(ports, applied);
  const recent = isRestarted ? await recentRuns(ports.table, at.repository.id) : [];
  for (const environment of downstream) {
    const { runs = [] } = (await unlessUnreadable(() => readLink(ports, { ...at, environment }))) ?? {};
    const waiting = runs.filter(
      (run) => run.settings.promotion?.from && (isAwaitingApproval(run) || (!hasEnded(run) && !run.approval.consumed)),
    );
    const newest = recent.find(
      (run) =>
        run.commit === commit &&
        run.environment === environment &&
        run.plan.name === at.plan.name &&
        run.scope === mainScope,
    );
    for (const run of [...waiting, ...(newest && isHeldBack(newest) ? [newest] : [])]) await publishAgain(ports, run);
  }
}
