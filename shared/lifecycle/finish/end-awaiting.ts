import { holdRejected } from '../../approvals/gate/automatic-holds.ts';
import { holdIfRejected } from '../../approvals/holds/unread-rejection.ts';
import type { Problem } from '../../errors/error.ts';
import type { Decision } from '../../model/approval/decision.ts';
import type { Freeze } from '../../model/approval/freeze.ts';
import type { RunStatus } from '../../model/run/report.ts';
import { reportedDecisions } from '../../model/run/reported-decisions.ts';
import { isDashboardRun, type RunWithRequest } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { publish } from '../../reporting/publish/publish.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import { closeApprovalRequest } from '../../store/approvals/approval-request.ts';
import { readStaleRecords } from '../../store/approvals/stale-plans.ts';
import { frozenProblem } from '../../store/freezes/active-freeze.ts';
import { dropOpenRuns } from '../../store/ledger/head.ts';
import { countManagedResources } from '../../store/ledger/managed.ts';
import { withDetails } from '../../store/runs/lines/line-detail.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { readIntactLinesOfRound } from '../../store/runs/run-store.ts';
import { isoNow, isoTime } from '../../time/timestamps.ts';
import { finalizeAs, hasApplied } from './close-early.ts';
import { endRun } from './end-run.ts';

/** Ends a run that is waiting for approval. Changes approved in earlier rounds are kept and get a receipt. */
export async function endAwaitingRun(
  ports: Ports,
  run: RunWithRequest,
  status: Extract<RunStatus, 'rejected' | 'expired' | 'cancelled' | 'superseded' | 'stale' | 'failed'>,
  { decisions = [], problem }: { readonly decisions?: readonly Decision[]; readonly problem?: Problem } = {},
): Promise<void> {
  const { q, digest } = run.approval.request;
  // mutation-point: gate.hold-rejected
  await (status === 'rejected' ? holdRejected(ports, run, decisions) : holdIfRejected(ports, run));
  // mutation-point: request.close-on-end
  await closeApprovalRequest(ports, { q, digest, run: run.id });
  if (await hasApplied(ports, run))
    await finalizeAs(ports, run, status, { decisions, ...(problem ? { problem } : {}) });
  else await endWithoutReceipt(ports, problem ? changedRun(run, { progress: { problem } }) : run, status, decisions);
}

/** The error for an approved plan that expired, either during a freeze or before it could be applied. */
export const approvalExpiredProblem = (run: RunWithRequest, freeze?: Freeze): Problem =>
  freeze
    ? frozenProblem(freeze, isDashboardRun(run) ? undefined : run)
    : {
        code: 'EXPIRED',
        message: `The approval of plan ${run.approval.request.digest.slice(0, 12)} expired before ${run.approval.consumed ? 'all changes were applied' : 'the plan could be applied'}.`,
        ...(isDashboardRun(run) ? { hint: 'Select the checkbox on the dashboard again.' } : {}),
      };

async function endWithoutReceipt(
  ports: Ports,
  run: RunWithRequest,
  status: RunStatus,
  counted: readonly Decision[],
): Promise<void> {
  const lines = await withDetails(ports, await readIntactLinesOfRound(ports.table, run));
  const managed = await countManagedResources(ports, run);
  const decisions = reportedDecisions(counted);
  const finishedAt = isoNow(ports.clock);
  const { digest, expiresAt } = run.approval.request;
  const shown = { digest, expiresAt: isoTime(expiresAt) };
  const report = ports.redactor.maskJson(
    buildReport(run, {
      status,
      lines,
      managed,
      finishedAt,
      approvalRequest: shown,
      decisions,
      stops: await readStaleRecords(ports, run.id),
    }),
  );
  const key = await storeReport(ports, report);
  await publish(ports, run, report);
  await dropOpenRuns(ports, runScope(run), [run.id]);
  await endRun(ports, run, report, key);
}
