import type { Decision } from '../../model/approval/decision.ts';
import { hasRequest, isReviewed, type Run, requestKeyOf } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readApprovalRequest } from '../../store/approvals/approval-request.ts';
import { readDecisions } from '../../store/approvals/decision.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { evaluateApprovalRequest, whyIgnored } from '../evaluate-request.ts';
import { holdRejected, ignoreUnreadable } from '../gate/automatic-holds.ts';
import { holdRejectedPreview } from '../pull-request-holds.ts';

/** Sets a hold if the run's request has a rejection that the run has not read. Call it before replacing or cancelling the request. */
export async function holdIfRejected(ports: Ports, run: Run): Promise<void> {
  if (!hasRequest(run) || run.approval.consumed?.q === run.approval.request.q) return;
  const unread = (await readDecisions(ports.table, requestKeyOf(run))).filter(
    ({ verdict, ignored }) => verdict === 'reject' && ignored === undefined,
  );
  if (unread.length === 0) return;
  // The run must end even if GitHub cannot say whether the user is an approver, so the rejection then stands.
  const evaluation = await evaluateApprovalRequest(ports, run).catch(ignoreUnreadable);
  await holdRejected(ports, run, evaluation?.counted ?? unread);
}

/**
 * Sets a hold for a rejection that was given while the run's request was open, but arrives after a push, a cancel or the
 * expiry has closed it. Safe to repeat.
 * @returns whether it counts, and has set a hold.
 */
export async function holdLateRejection(ports: Ports, run: Run, decision: Decision): Promise<boolean> {
  if (decision.verdict !== 'reject' || !hasRequest(run) || run.outcome === 'rejected') return false;
  const { digest, q } = run.approval.request;
  const { state, closedAt = '', takenBy } = (await readApprovalRequest(ports.table, digest, run.id, q)) ?? {};
  if (state !== 'closed' || decision.at >= closedAt) return false;
  // It is too late to reject a plan that has passed the approval check.
  const release = takenBy === undefined ? undefined : await readIntactRun(ports.table, takenBy);
  if (run.approval.consumed?.q === q || release?.approval.consumed) return false;
  if (await whyIgnored(ports, run, decision)) return false;
  await (isReviewed(run) ? holdRejectedPreview(ports, run, [decision]) : holdRejected(ports, run, [decision]));
  return true;
}
