import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import { hasApplied } from '../../lifecycle/finish/close-early.ts';
import type { Run } from '../../model/run/run.ts';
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
  const { question, guard } = run;
  // mutation-point: replan.close-request
  if (question) await closeApprovalRequest(ports, { ...question, run: run.id });
  const since = isoNow(ports.clock);
  const round = run.round + 1;
  const step = freedStep(run);
  // mutation-point: replan.execution-name
  const execution = guard === undefined ? `${run.id}-${round}` : run.execution;
  const applied =
    run.phase === 'applying' && run.honoured && (await hasApplied(ports, run))
      ? { appliedUnder: run.honoured.fence }
      : {};
  const next = {
    phase: 'preparing' as const,
    round,
    status: 'open',
    since,
    step,
    ...applied,
    ...(execution === undefined ? {} : { execution }),
  };
  // mutation-point: replan.save
  const raised = await saveRunOrRetry(ports, run, next, ['honoured', 'cursor']);
  await logEvent(ports, raised, 'plan.stale', { detail: question?.digest ?? '' });
  await releaseAndWake(ports, raised);
  const resumed = guard !== undefined && (await ports.machine.succeed(guard.token, { next: 'replan' })) === 'done';
  if (!resumed)
    await ports.machine.start(raised.execution as string, {
      enter: 'replan',
      run: run.id,
      group: run.repository.id,
      expiresSeconds: 86_400,
    });
  await queueStep(ports, run);
}
