import { hasEnded, isAwaitingApproval, isWaitingForEvent } from '../../model/phase/phase.ts';
import { checkWaitOf } from '../../model/run/check-wait.ts';
import { requestKeyOf } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readDecisions } from '../../store/approvals/decision.ts';
import type { Stage } from '../../store/promotion/stage.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';

/** How long a paused release keeps its turn. Without this, frequent merges would replace it before anyone could act. */
const turnMs = 60 * 60_000;

/** Whether the release that was admitted last still keeps newer commits waiting. */
export async function hasTurn(ports: Pick<Ports, 'table' | 'clock'>, { admitted }: Stage): Promise<boolean> {
  const run = admitted && (await readIntactRun(ports.table, admitted.run));
  if (!admitted || !run || hasEnded(run)) return false;
  // mutation-point: promotion.turn
  if (ports.clock.now() < Date.parse(admitted.at) + turnMs) return true;
  if (run.phase === 'preparing' && checkWaitOf(run)) return run.approval.hotfixes !== undefined;
  if (!isAwaitingApproval(run)) return !isWaitingForEvent(run);
  if (run.approval.hotfixes?.length) return true;
  const decisions = await readDecisions(ports.table, requestKeyOf(run));
  return decisions.some(({ verdict, ignored }) => verdict === 'approve' && ignored === undefined);
}
