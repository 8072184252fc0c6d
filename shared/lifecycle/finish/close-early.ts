import { holdRejected } from '../../approvals/gate/automatic-holds.ts';
import { holdIfRejected } from '../../approvals/holds/unread-rejection.ts';
import { isUnreadable, type Problem } from '../../errors/error.ts';
import type { Decision } from '../../model/approval/decision.ts';
import type { Freeze } from '../../model/approval/freeze.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import type { RunStatus } from '../../model/run/report.ts';
import { reportedDecisions } from '../../model/run/reported-decisions.ts';
import { isDashboardRun, type Run, type RunWithRequest, runScope } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import { publish } from '../../reporting/publish/publish.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import { closeApprovalRequest } from '../../store/approvals/approval-request.ts';
import { recordedRuling } from '../../store/approvals/rule-records.ts';
import { readStaleRecords } from '../../store/approvals/stale-plans.ts';
import { findActiveFreeze, frozenProblem } from '../../store/freezes/active-freeze.ts';
import { dropOpenRuns } from '../../store/ledger/head.ts';
import { countManagedResources, readLedger } from '../../store/ledger/ledger-line.ts';
import { writerOf } from '../../store/ledger/written-by.ts';
import { withDetails } from '../../store/runs/lines/line-detail.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { readIntactLinesOfRound, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { isoNow, isoTime } from '../../time/timestamps.ts';
import { endRun } from './end-run.ts';
import { finalizeRun } from './finalize.ts';

/** Ends a run before any line of its round has started. If earlier rounds applied approved changes, finalizes the run so they get a receipt. */
export async function closeEarly(ports: Ports, run: Run, status: RunStatus, why: Problem | string): Promise<void> {
  const reason = typeof why === 'string' ? plainReason(status, why) : why;
  if (run.settings.gated && !isUnreadable(reason?.code) && (await hasApplied(ports, run)))
    return finalizeAs(ports, run, status, reason ? { problem: reason } : {});
  const unmasked = buildReport(run, {
    status,
    lines: [],
    managed: await countManagedResources(ports, run),
    finishedAt: isoNow(ports.clock),
    ...(reason ? { problem: reason } : {}),
  });
  const denied = reason?.code === 'RULE_DENIED' && (await recordedRuling(ports, run, true));
  const report = ports.redactor.maskJson({ ...unmasked, ...denied });
  const key = await storeReport(ports, report);
  await publish(ports, run, report);
  if (run.approval.request) await dropOpenRuns(ports, runScope(run), [run.id]);
  await endRun(ports, run, report, key);
}

function plainReason(status: RunStatus, message: string): Problem | undefined {
  if (status === 'complete' || status === 'skipped') return undefined;
  return { code: status === 'stale' ? 'STALE' : 'SUPERSEDED', message };
}

/** Whether an earlier round applied anything. `appliedUnder` covers writes that another run has since overwritten. */
export async function hasApplied(ports: Pick<Ports, 'table'>, run: Run): Promise<boolean> {
  if (run.progress.appliedUnder !== undefined) return true;
  const ledger = await readLedger(ports.table, runScope(run));
  // A removal usually leaves the lines it wrote empty.
  return ledger.some((line) => line.lastRun === run.id && (line.entries.length > 0 || isRemoval(run.kind)));
}

/** Finalizes a run with a status that does not come from its lines, such as rejected or expired. */
export async function finalizeAs(
  ports: Ports,
  run: Run,
  ending: RunStatus,
  { problem, decisions }: { problem?: Problem; decisions?: readonly Decision[] } = {},
): Promise<void> {
  const settling = await saveRunOrRetry(ports, run, {
    phase: 'settling',
    status: 'open',
    since: isoNow(ports.clock),
    progress: { ending, ...(problem && { problem }) },
    approval: { ...(decisions && { finalDecisions: decisions }) },
  });
  await finalizeRun(ports, settling);
}

/** The freeze that stops a run that needs no approval. One that has written continues, so a release is not left half applied. */
export async function findBlockingFreeze(ports: Ports, run: Run): Promise<Problem | undefined> {
  const freeze = run.round > 1 && (await hasWritten(ports, run)) ? undefined : await findActiveFreeze(ports, run);
  return freeze && frozenProblem(freeze, run);
}

/**
 * Whether an earlier round has changed a target, so that stopping the run would leave half a release. Recording an
 * unchanged line or a manual step does not count.
 */
export async function hasWritten({ table }: Pick<Ports, 'table'>, run: Run): Promise<boolean> {
  const own = (await readLedger(table, runScope(run))).filter(({ lastRun }) => lastRun === run.id);
  // Another run may have overwritten the lines since.
  if (own.length === 0) return run.progress.appliedUnder !== undefined;
  return (
    isRemoval(run.kind) ||
    own.some(({ entries }) => entries.some((entry) => !traitsOfKind(entry).isByHand && writerOf(entry) === run.id))
  );
}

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
