/** Keeps checks, comments and cards true when the chain changes after their run has published them. */

import { hasEnded, isAwaitingApproval } from '../../model/phase/phase.ts';
import { type Candidate, isHeldBack } from '../../model/promotion/promotion.ts';
import type { Run } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { readLink } from '../../reporting/status/read-link.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { StageTarget } from '../../store/promotion/stage.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { markUnpublished } from '../../store/runs/unpublished.ts';

/** The run's own step publishes, so that it cannot race with the run. One that is at work does so when it pauses. */
export async function publishAgain(ports: Ports, run: Run): Promise<void> {
  if (ports.mode === 'local') return;
  await markUnpublished(ports, run);
  if (hasEnded(run) || isAwaitingApproval(run)) await queueStep(ports, run);
}

/** Updates the messages that a candidate's new state outdates: of its own apply, and of the environments that wait for it. */
export async function publishNews(
  ports: Ports,
  at: StageTarget,
  { commit, state, stop, checks, run: apply }: Candidate,
  downstream: readonly string[],
): Promise<void> {
  if (ports.mode === 'local') return;
  const isRestarted = state === 'soaking' && checks.some(({ run }) => run !== apply);
  const applied = isRestarted || (stop && stop.run !== apply) ? await readIntactRun(ports.table, apply) : undefined;
  if (applied) await publishAgain(ports, applied);
  const recent = isRestarted ? await recentRuns(ports.table, at.repository.id) : [];
  for (const environment of downstream) {
    const { runs } = await readLink(ports, { ...at, environment });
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
