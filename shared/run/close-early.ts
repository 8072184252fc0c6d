import { isUnreadable, type Problem } from '../errors/error.ts';
import { dropOpenRuns } from '../ledger/head.ts';
import { buildReport } from './assemble.ts';
import { endRun } from './ending.ts';
import type { Run } from './items.ts';
import { countManagedResources } from './managed.ts';
import { publish } from './publish.ts';
import type { RunStatus } from './report.ts';
import { storeReport } from './reports.ts';
import { runScope } from './run-scope.ts';
import { finalizeAs, hasApplied } from './settle-asked.ts';
import type { Ports } from './world.ts';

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
