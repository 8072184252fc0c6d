import { hasRequest, type Run, requestKeyOf } from '../model/run/run.ts';
import type { Ports } from '../runtime/ports.ts';
import { readDecisions } from '../store/approvals/decision.ts';
import { evaluateApprovalRequest } from './evaluate-request.ts';
import { holdRejected, ignoreUnreadable } from './gate/automatic-holds.ts';

/** For a request that is replaced or cancelled before its run has read a rejection. */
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
