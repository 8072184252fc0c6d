import type { Problem } from '../errors/error.ts';
import { storeCommandResult } from '../intake/cli/command-step.ts';
import { isIdle } from '../model/phase/phase.ts';
import type { Run } from '../model/run/run.ts';
import type { BasePorts } from '../runtime/ports.ts';
import { lineMessageOf, readOpenWork } from '../store/runs/phase.ts';
import { readRun } from '../store/runs/run-store.ts';
import { inBatches } from '../table/in-batches.ts';
import { isClickId, isCommandId, runKey } from '../table/keys.ts';
import { handleDeadLine, stopRun } from './dead-letter.ts';

/**
 * Fails the command or run whose control step met a permanent problem, as the dead-letter function would after ten deliveries, but at
 * once and with the reason. Each call moves the run towards its end, so a problem that repeats cannot loop.
 *
 * @returns false when there is no command or active run to fail.
 */
export async function failStep(ports: BasePorts, id: string, problem: Problem): Promise<boolean> {
  if (isCommandId(id)) {
    await storeCommandResult(ports, id, 'died', { problem });
    return true;
  }
  if (isClickId(id) || (await ports.table.get(runKey(id)))?.['kind'] === 'intake') return false;
  const run = await readRun(ports.table, id);
  if (!run || isIdle(run)) return false;
  const repeated = run.progress.stopping?.cause === 'died' && run.progress.stopping.phase === run.phase;
  if (!repeated || !(await failOpenLines(ports, run, problem))) await stopRun(ports, run, problem);
  return true;
}

/** The controller cannot queue these lines, so they would never drain. False: none is open. */
async function failOpenLines(ports: BasePorts, run: Run, problem: Problem): Promise<boolean> {
  const open = await readOpenWork(ports, run);
  const withoutLines: BasePorts = {
    ...ports,
    queues: { control: (...message) => ports.queues.control(...message), lines: async () => undefined },
  };
  await inBatches(open, ({ line }) => handleDeadLine(withoutLines, lineMessageOf(run, line), problem));
  return open.length > 0;
}
