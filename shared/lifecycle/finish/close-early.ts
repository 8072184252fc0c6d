import { isUnreadable, type Problem } from '../../errors/error.ts';
import type { RunStatus } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { publish } from '../../reporting/publish/publish.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import { dropOpenRuns } from '../../store/ledger/head.ts';
import { countManagedResources } from '../../store/ledger/managed.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { endRun } from './end-run.ts';
import { finalizeAs, hasApplied } from './finalize-early.ts';

/** Ends a run before any line of its round has started. If earlier rounds applied approved changes, finalizes the run so they get a receipt. */
export async function closeEarly(ports: Ports, run: Run, status: RunStatus, why: string, problem?: Problem): Promise<void> {
  const reason: Problem | undefined = problem ?? (status === 'complete' ? undefined : { code: status === 'stale' ? 'STALE' : 'SUPERSEDED', message: why });
  if (run.gated && !isUnreadable(problem?.code) && (await hasApplied(ports, run))) return finalizeAs(ports, run, status, reason ? { problem: reason } : {});
  const report = buildReport(run, {
    status,
    lines: [],
    managed: await countManagedResources(ports, run),
    finishedAt: new Date(ports.clock.now()).toISOString(),
    ...(reason ? { problem: reason } : {}),
  });
  const key = await storeReport(ports, report);
  await publish(ports, run, report);
  if (run.question) await dropOpenRuns(ports, runScope(run), [run.id]);
  await endRun(ports, run, report, key);
}
