import type { Problem } from '../errors/error.ts';
import { dropOpenRuns } from '../ledger/head.ts';
import { buildReport } from './assemble.ts';
import { deleteRunSecrets } from './forget-secrets.ts';
import type { Run } from './items.ts';
import { countManagedResources } from './managed.ts';
import { publish, publishSuperseded } from './publish.ts';
import { storeReport } from './reports.ts';
import { runScope } from './run-scope.ts';
import { readRunLines, saveRun } from './run-store.ts';
import type { Ports } from './world.ts';

/**
 * Ends a superseded or cancelled run that is waiting for an event. Its receipt was already written when the wait began.
 * @returns false if the run was resumed meanwhile.
 */
export async function endWaiting(ports: Ports, run: Run, status: 'superseded' | 'cancelled', problem: Problem | undefined): Promise<boolean> {
  const lines = (await readRunLines(ports.table, run.id)).filter((line) => line.round === run.round);
  const managed = await countManagedResources(ports, run);
  const reason = problem ? { problem } : {};
  const report = buildReport(run, { status, lines, managed, finishedAt: new Date(ports.clock.now()).toISOString(), ...reason });
  const key = await storeReport(ports, report);
  if (status === 'cancelled') await publish(ports, run, report);
  else await publishSuperseded(ports, run, report);
  // Delete secrets first: a retry after a crash does not revisit an ended run.
  await deleteRunSecrets(ports, run);
  if (status === 'cancelled') await dropOpenRuns(ports, runScope(run), [run.id]);
  const ended = { phase: 'done' as const, outcome: status, status, report: key, ...reason };
  return (await saveRun(ports, run, ended, ['since', 'resumeAt'])) !== undefined;
}
