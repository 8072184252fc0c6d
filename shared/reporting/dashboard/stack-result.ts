import { dashboardRequestOf } from '../../model/run/purpose/purpose.ts';
import { appliesPlan } from '../../model/run/purpose/run-kind.ts';
import {
  excludedStackNote,
  isSkippedStack,
  type LineReport,
  notRevertedNote,
  type RunReport,
} from '../../model/run/report.ts';
import { isDashboardRun, type Run } from '../../model/run/run.ts';
import type { Source } from '../../store/dashboard/row.ts';
import { type RowContent, type RowPatch, resetRow } from '../../store/dashboard/row-store.ts';
import { invalidatesRow } from '../../store/dashboard/run-outcome.ts';
import { afterPendingApplied } from './drift-after-run.ts';
import { withoutCheckbox } from './row-changes.ts';
import { rowProblem } from './row-problem.ts';

/** A run's result for one stack. `live`: the tool refreshed the live state. */
export interface StackRowResult {
  readonly line: LineReport;
  readonly live: boolean;
}

/** Updates a stack's row from its own line's result. A stack missing from the report keeps its data, unless the run invalidated all rows. */
export function stackResultPatch(
  before: RowContent,
  run: Run,
  report: RunReport,
  source: Source,
  end: StackRowResult | undefined,
): RowPatch {
  if (report.status === 'complete' && invalidatesRow(report)) return { ...resetRow(report.kind), lastRead: source };
  if (!end || !appliesPlan(report.kind)) return {};
  // An excluded stack keeps its known drift. Nothing was read, and a checkbox could apply nothing.
  if (end.line.notes?.[excludedStackNote] !== undefined)
    return {
      drift: before.drift && withoutCheckbox(before.drift),
      failed: undefined,
      lastFailed: undefined,
      pending: undefined,
    };
  // What a scan found stays until the tool runs again.
  if (isSkippedStack(end.line))
    return { failed: undefined, lastFailed: undefined, lastRead: before.lastRead ?? source };
  const { status, problem } = end.line;
  const code = problem?.code ?? 'INTERNAL';
  switch (status) {
    case 'applied':
    case 'unchanged':
      return {
        ...done(run, report, source, end.line),
        ...afterPendingApplied(before, source),
        ...(end.live && { check: undefined }),
      };
    case 'failed':
    case 'rolled_back':
    case 'rollback_failed':
      return { unsure: true, lastFailed: { run: run.id, status: 'failed', code, at: report.finishedAt } };
    case 'error':
    case 'blocked':
      // A failed dashboard request does not invalidate the pending changes, and a failed dependency is reported in its own row.
      return isDashboardRun(run) || code === 'DEPENDENCY_BLOCKED'
        ? {}
        : { failed: { ...source, ...rowProblem(problem) } };
    default:
      return {};
  }
}

/** A repair restores earlier values, so it does not change the deployed commit. */
function done({ id, commit, request }: Run, { finishedAt }: RunReport, source: Source, line: LineReport): RowPatch {
  const dashboardRequest = dashboardRequestOf({ request });
  const by = dashboardRequest?.by ?? request.triggeredBy;
  const done = { run: id, at: finishedAt, ...(by === undefined ? {} : { by }) };
  const isRepair = dashboardRequest?.box === 'repair';
  return {
    ...(!isRepair && { applied: { ...done, commit } }),
    ...(isRepair && line.status === 'applied' && { repaired: { ...done, unread: true } }),
    failed: undefined,
    lastFailed: undefined,
    // The run's own plan has found an edit, which the row may not list yet.
    unsure: line.notes?.[notRevertedNote] === undefined ? undefined : true,
    lastRead: source,
  };
}
