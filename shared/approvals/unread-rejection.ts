import { hasRequest, type Run, requestKeyOf } from '../model/run/run.ts';
import type { Ports } from '../runtime/ports.ts';
import { readDecisions } from '../store/approvals/decision.ts';
import { evaluateApprovalRequest } from './evaluate-request.ts';
import { holdRejected } from './gate/automatic-holds.ts';

/** For a request that is replaced or cancelled before its run has read a rejection. */
export async function holdIfRejected(ports: Ports, run: Run): Promise<void> {
  if (!hasRequest(run) || run.approval.consumed?.q === run.approval.request.q) return;
  if (!(await readDecisions(ports.table, requestKeyOf(run))).some(({ verdict }) => verdict === 'reject')) return;
  await holdRejected(ports, run, (await evaluateApprovalRequest(ports, run)).counted);
}
