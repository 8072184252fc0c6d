import type { RunReport } from '../../model/run/report.ts';

/** Whether the run ended without attempting to change any line. */
export const wroteNothing = ({ lines }: Pick<RunReport, 'lines'>): boolean =>
  !lines.some(({ status }) => tried.has(status));
const tried: ReadonlySet<string> = new Set([
  'applied',
  'failed',
  'rolled_back',
  'rollback_failed',
  'waiting',
  'destroyed',
  'destroy_failed',
]);

/** True for destroy, undo and recovery. Pruning orphans does not affect the plan's lines. */
export const invalidatesRow = ({ kind, undoes, recovery }: Pick<RunReport, 'kind' | 'undoes' | 'recovery'>): boolean =>
  kind === 'destroy' || (kind === 'prune' && undoes !== undefined) || (kind === 'recover' && recovery?.dry !== true);

/** Whether the run attempted changes but did not finish. Excludes fenced runs, because the new lease holder reports the state. */
export const leftStateUnknown = (report: Pick<RunReport, 'status' | 'lines'>): boolean =>
  report.status !== 'complete' &&
  report.status !== 'partial' &&
  report.status !== 'fenced-out' &&
  !wroteNothing(report);

/** Whether drift blocked the run. The dashboard shows this as drift rather than as a failed plan. */
export const failedOnDrift = ({ status, problem, lines }: Pick<RunReport, 'status' | 'problem' | 'lines'>): boolean =>
  status === 'failed' && [problem, ...lines.map((line) => line.problem)].some((one) => one?.code === 'DRIFT_CHANGED');
