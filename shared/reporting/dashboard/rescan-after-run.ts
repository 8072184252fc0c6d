import { LockkeeperError } from '../../errors/error.ts';
import { appliesPlan, dashboardRequestOf, isRemoval } from '../../model/run/purpose/purpose.ts';
import { type LineReport, notRevertedNote, type RunReport } from '../../model/run/report.ts';
import { reportOfJson } from '../../model/run/report-codec.ts';
import { isDashboardRun, type Run, runScope } from '../../model/run/run.ts';
import type { ScanOptions } from '../../model/scan/scan-options.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { readRowsOfPlan } from '../../store/dashboard/row-store.ts';
import { failedOnDrift, invalidatesRow, leftStateUnknown, wroteNothing } from '../../store/dashboard/run-outcome.ts';
import { readDriftStates } from '../../store/scans/drift-state.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import { affectsDashboard, rowAddressOf } from './record-run.ts';

/**
 * Starts a scan if the run left the row's state unknown. Call after releasing the lease, or the scan's results are discarded. The scan id
 * derives from the run id, so this is idempotent.
 */
export async function rescanAfterRun(
  ports: BasePorts & Pick<Ports, 'objects' | 'codeHost'>,
  run: Run,
  report: RunReport,
): Promise<void> {
  const removed = report.status === 'complete' && invalidatesRow(report);
  const appliedPart = (report.selection ?? report.rollback ?? report.repairs) !== undefined && !wroteNothing(report);
  if (!removed && !appliedPart && !leftStateUnknown(report) && !isBlockedByDrift(run, report))
    return rescanFindings(ports, run, report);
  if (await affectsDashboard(ports, run, report)) await rescanRow(ports, run);
}

/** No run ends a finding, so the lines that have one are read again. So are stacks whose apply left an edit. */
async function rescanFindings(
  ports: BasePorts & Pick<Ports, 'objects' | 'codeHost'>,
  run: Run,
  report: RunReport,
): Promise<void> {
  const { watched, onDashboard } = run.scan;
  if (!appliesPlan(report.kind) || !(watched || onDashboard) || !report.lines.some(isDone)) return;
  const states = watched ? [...(await readDriftStates(ports, runScope(run))).values()] : [];
  const rows = onDashboard ? await readRowsOfPlan(ports.table, rowAddressOf(run)) : [];
  // A repeated call must not start a scan for what a later scan has found.
  const isEarlier = ({ at }: { readonly at: string }): boolean => at <= report.finishedAt;
  const known = new Set([
    ...states.filter((state) => isEarlier(state) && (state.drifted ?? state.failed)).map(({ line }) => line),
    ...rows.flatMap(({ drift }) => (drift && isEarlier(drift.asOf) ? drift.resources.map(({ line }) => line) : [])),
    ...report.lines.filter(({ notes }) => notes?.[notRevertedNote] !== undefined).map(({ id }) => id),
  ]);
  if (known.size === 0) return;
  // With scheduled scans off, only a full scan finds the lines that a truncated row leaves out.
  const isWhole = !watched && rows.some(({ line, drift }) => line === undefined && drift?.more);
  const isRemoved = !isDashboardRun(run) && [...known].some((id) => report.lines.every((line) => line.id !== id));
  const lines = isWhole || isRemoved ? {} : { lines: [...known].sort() };
  await scanTip(ports, run, { by: watched ? 'push' : 'person', slot: run.id, ...lines });
}

const isDone = ({ status }: LineReport): boolean => status === 'applied' || status === 'unchanged';

/** The scan costs no more than the blocked run would have. Dashboard requests start their own rescan. */
const isBlockedByDrift = ({ request }: Run, report: RunReport): boolean =>
  failedOnDrift(report) && !isDashboardRun({ request });

/** Repeats {@link rescanAfterRun} from the stored report, in case a crash interrupted it. */
export async function rescanFromStoredReport(
  ports: BasePorts & Pick<Ports, 'objects' | 'codeHost'>,
  run: Run,
): Promise<void> {
  if (
    run.progress.report === undefined ||
    (!run.scan.onDashboard && !run.scan.watched && !isRemoval(run.kind) && run.kind !== 'recover')
  )
    return;
  const stored = await ports.objects.get(run.progress.report);
  if (stored) await rescanAfterRun(ports, run, reportOfJson(stored.body));
}

/** Starts at most one scan per run to refresh its row. */
export function rescanRow(ports: BasePorts & Pick<Ports, 'codeHost'>, run: Run): Promise<void> {
  const person = dashboardRequestOf(run)?.by;
  return scanTip(ports, run, { by: 'person', slot: run.id, ...(person === undefined ? {} : { person }) });
}

/** Uses the default branch's tip, or the run's commit if GitHub is unavailable. */
async function scanTip(
  ports: BasePorts & Pick<Ports, 'codeHost'>,
  { repository, plan, environment, commit }: Run,
  scan: ScanOptions,
): Promise<void> {
  const source = { name: plan.name, path: plan.path };
  await startScan(ports, {
    repository,
    plan: source,
    environment,
    commit: (await tipOf(ports, repository)) ?? commit,
    scan,
  });
}

async function tipOf(ports: Pick<Ports, 'codeHost'>, repository: Run['repository']): Promise<string | undefined> {
  try {
    return await ports.codeHost.defaultTip(repository);
  } catch (error) {
    if (error instanceof LockkeeperError) return undefined;
    throw error;
  }
}
