import { codedError, LockkeeperError, ownAdviceOf } from '../../shared/errors/error.ts';
import { phaseLabels } from '../../shared/model/phase/phase.ts';
import type { RunReport } from '../../shared/model/run/report.ts';
import { reportOfJson } from '../../shared/model/run/report-codec.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { withPreviews } from '../../shared/plan/preview-address.ts';
import { validateStoredReport } from '../../shared/render/text/validate-report.ts';
import { withPromotionStatus } from '../../shared/reporting/status/promotion-status.ts';
import { findActiveFreeze } from '../../shared/store/freezes/active-freeze.ts';
import { withApprovalProgress } from '../../shared/store/runs/reports.ts';
import type { Store } from './reader.ts';

type ReportStore = Pick<Store, 'objects' | 'table' | 'clock' | 'mode'>;

/**
 * Loads the report of a run's latest round, with its current approvals and its commit's place in the chain.
 * @throws LockkeeperError NOT_FOUND, RECEIPT_CORRUPT, RECEIPT_VERSION
 */
export const loadRunReport = async (store: ReportStore, run: Run): Promise<RunReport> =>
  withPromotionStatus(store, run, await loadStoredReport(store, run));

async function loadStoredReport(store: ReportStore, run: Run): Promise<RunReport> {
  const { objects } = store;
  const stored = run.progress.report === undefined ? undefined : await objects.get(run.progress.report);
  // A run that could not be finalized has only its reason.
  if (!stored && run.phase === 'done' && run.progress.problem?.code === 'RECEIPT_CORRUPT') {
    const { problem } = run.progress;
    throw codedError(
      'RECEIPT_CORRUPT',
      `Run ${run.id.slice(0, 12)} has ended as failed, without a report. ${problem.message}`,
      ...ownAdviceOf(problem),
    );
  }
  if (!stored) throw codedError('NOT_FOUND', `Run ${run.id} has no report: it is ${phaseLabels[run.phase]}.`);
  const report = withPreviews(parseReport(stored.body, run.id), run.progress.previews);
  if (run.approval.review) return withApprovalProgress(report, run.approval);
  if (!run.approval.request || report.status !== 'awaiting') return report;
  // Read the freeze directly, because the run's copy lags when a freeze starts or ends.
  const { freeze: _recorded, ...approval } = run.approval;
  const freeze = await findActiveFreeze(store, run);
  const current = freeze ? { ...approval, freeze: { ...freeze, q: run.approval.request.q } } : approval;
  return withApprovalProgress(report, current);
}

/** @throws LockkeeperError RECEIPT_CORRUPT, RECEIPT_VERSION */
export function parseReport(body: string, run: string): RunReport {
  let report: Partial<RunReport> | undefined;
  try {
    report = reportOfJson(body);
  } catch (cause) {
    throw new LockkeeperError({ code: 'RECEIPT_CORRUPT', message: `The report of run ${run} is not JSON.` }, { cause });
  }
  if (typeof report?.format !== 'number' || !Array.isArray(report.lines))
    throw codedError('RECEIPT_CORRUPT', `The report of run ${run} is missing required fields.`);
  if (report.format !== 1)
    throw codedError(
      'RECEIPT_VERSION',
      `The report of run ${run} has format ${String(report.format)}; this version reads 1.`,
    );
  return validateStoredReport(report as RunReport, `The report of run ${run}`);
}
