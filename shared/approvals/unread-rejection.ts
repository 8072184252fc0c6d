import type { Decision } from '../model/approval/decision.ts';
import { hasRequest, type Run, requestKeyOf } from '../model/run/run.ts';
import type { Ports } from '../runtime/ports.ts';
import { readDecisions } from '../store/approvals/decision.ts';
import { readCurrentReport } from '../store/runs/reports.ts';
import { evaluateApprovalRequest, whyIgnored } from './evaluate-request.ts';
import { holdRejected, ignoreUnreadable } from './gate/automatic-holds.ts';
import { releasesCommit } from './gate/holds-of-run.ts';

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

/**
 * For a rejection that was given while its request was open, and arrives after a newer commit or the expiry has closed it.
 * Safe to repeat.
 * @returns whether it counts, and has set a hold.
 */
export async function holdLateRejection(ports: Ports, run: Run, decision: Decision): Promise<boolean> {
  const isLapsed = run.outcome === 'superseded' || run.outcome === 'expired';
  if (decision.verdict !== 'reject' || !isLapsed || !hasRequest(run) || !releasesCommit(run)) return false;
  if (run.approval.consumed?.q === run.approval.request.q) return false;
  const { finishedAt } = await readCurrentReport(ports, run);
  if (finishedAt === undefined || decision.at >= finishedAt || (await whyIgnored(ports, run, decision))) return false;
  await holdRejected(ports, run, [decision]);
  return true;
}
