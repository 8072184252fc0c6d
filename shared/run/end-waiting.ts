import type { Problem } from '../errors/error.ts';
import { dropOpenRuns } from '../ledger/head.ts';
import { reportOf } from './assemble.ts';
import { forgetSecrets } from './forget-secrets.ts';
import type { Run } from './items.ts';
import { managedNow } from './managed.ts';
import { publish, publishSuperseded } from './publish.ts';
import { storeReport } from './reports.ts';
import { runScope } from './run-scope.ts';
import { readRunLines, saveRun } from './run-store.ts';
import type { ControlWorld } from './world.ts';

/**
 * Ends a superseded or cancelled run that is waiting for an event. Its receipt was already written when the wait began.
 * @returns false if the run was resumed meanwhile.
 */
export async function endWaiting(world: ControlWorld, run: Run, status: 'superseded' | 'cancelled', problem: Problem | undefined): Promise<boolean> {
  const lines = (await readRunLines(world.table, run.id)).filter((line) => line.round === run.round);
  const managed = await managedNow(world, run);
  const told = problem ? { problem } : {};
  const report = reportOf(run, { status, lines, managed, finishedAt: new Date(world.clock.now()).toISOString(), ...told });
  const key = await storeReport(world, report);
  if (status === 'cancelled') await publish(world, run, report);
  else await publishSuperseded(world, run, report);
  // Delete secrets first: a retry after a crash does not revisit an ended run.
  await forgetSecrets(world, run);
  if (status === 'cancelled') await dropOpenRuns(world, runScope(run), [run.id]);
  const ended = { phase: 'done' as const, outcome: status, status, report: key, ...told };
  return (await saveRun(world, run, ended, ['since', 'resumeAt'])) !== undefined;
}
