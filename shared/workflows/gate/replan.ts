import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import { hasApplied } from '../../lifecycle/finish/close-early.ts';
import type { Run } from '../../model/run/run.ts';
import { hasBegun } from '../../model/run/run-approval.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { closeApprovalRequest } from '../../store/approvals/approval-request.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { freedStep, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';

/**
 * Starts a new round that plans again and requests a new approval, and releases the lease meanwhile. The round is incremented by
 * compare-and-swap before the state machine is notified (P2). A concurrent stop makes the swap fail and is handled by the next step (P1).
 * The run keeps the Guard token, so the next step can complete it after a crash. Without a token, a new execution starts at Replan.
 */
// mutation-point: replan.start
export async function replan(ports: BasePorts & Pick<Ports, 'machine'>, run: Run): Promise<void> {
  const { request, consumed, checkTask } = run.approval;
  // mutation-point: replan.close-request
  if (request) await closeApprovalRequest(ports, { ...request, run: run.id });
  const since = isoNow(ports.clock);
  const round = run.round + 1;
  const step = freedStep(run);
  // mutation-point: replan.execution-name
  const execution = checkTask === undefined ? `${run.id}-${round}` : run.approval.execution;
  const applied =
    (run.phase === 'applying' || run.phase === 'rolling-back' || hasBegun(run)) &&
    consumed &&
    (await hasApplied(ports, run))
      ? { appliedUnder: consumed.fence }
      : {};
  const next = {
    phase: 'preparing' as const,
    round,
    status: 'open',
    since,
    progress: { step, ...applied },
    approval: execution === undefined ? {} : { execution },
  };
  // mutation-point: replan.save
  const raised = await saveRunOrRetry(ports, run, next, ['approval.consumed', 'progress.cursor']);
  await logEvent(ports, raised, 'plan.stale', { detail: request?.digest ?? '' });
  await releaseAndWake(ports, raised);
  const resumed =
    checkTask !== undefined && (await ports.machine.succeed(checkTask.token, { next: 'replan' })) === 'done';
  if (!resumed)
    await ports.machine.start(raised.approval.execution as string, {
      enter: 'replan',
      run: run.id,
      group: run.repository.id,
      expiresSeconds: 86_400,
    });
  await queueStep(ports, run);
}
