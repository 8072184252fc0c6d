import type { Problem } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { notifyRunEnd } from '../../reporting/publish/notifications/run-settled.ts';
import { publish } from '../../reporting/publish/publish.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import { dropOpenRuns } from '../../store/ledger/head.ts';
import { countManagedResources } from '../../store/ledger/managed.ts';
import { deleteRunSecrets } from '../../store/runs/delete-secrets.ts';
import { withDetails } from '../../store/runs/lines/line-detail.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { readIntactLines, saveRun } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';

/**
 * Ends a superseded or cancelled run that is waiting for an event. Its receipt was already written when the wait began.
 * @returns false if the run was resumed meanwhile.
 */
export async function endWaiting(
  ports: Ports,
  run: Run,
  status: 'superseded' | 'cancelled',
  problem: Problem | undefined,
): Promise<boolean> {
  const lines = (await readIntactLines(ports.table, run.id)).filter((line) => line.round === run.round);
  const managed = await countManagedResources(ports, run);
  const reason = problem ? { problem } : {};
  const report = buildReport(run, {
    status,
    lines: await withDetails(ports, lines),
    managed,
    finishedAt: isoNow(ports.clock),
    ...reason,
  });
  const key = await storeReport(ports, report);
  await publish(ports, run, report);
  await notifyRunEnd(ports, run, report);
  // Delete secrets first: a retry after a crash does not revisit an ended run.
  await deleteRunSecrets(ports, run);
  if (status === 'cancelled') await dropOpenRuns(ports, runScope(run), [run.id]);
  const ended = { phase: 'done' as const, outcome: status, status, progress: { report: key, ...reason } };
  return (await saveRun(ports, run, ended, ['since', 'timers.resumeAt'])) !== undefined;
}
