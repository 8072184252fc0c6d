import { moveTick } from '../dashboard/move-tick.ts';
import type { Tick } from '../dashboard/tick.ts';
import type { Problem } from '../errors/error.ts';
import { firstFailure } from '../run/assemble.ts';
import type { Run } from '../run/items.ts';
import { readLinesOfRound, readRun } from '../run/run-store.ts';
import type { ControlWorld } from '../run/world.ts';
import { sayOf } from './end-tick.ts';
import { lookAgain } from './look-again.ts';
import { readTickers } from './tickers.ts';

/**
 * Finishes a request once its run awaits approval or ends. Stores a message for the requester if there was a problem, and rescans the row if
 * the run did not succeed.
 */
export async function lookAfter(world: ControlWorld, tick: Tick): Promise<void> {
  const run = tick.started === undefined ? undefined : await readRun(world.table, tick.started);
  if (!run) return;
  if (run.phase === 'awaiting' && tick.state === 'working') return void (await moveTick(world, tick, { state: 'done', started: run.id }));
  if (run.phase !== 'done') return;
  const problem = await problemOfRun(world, run);
  const state = run.outcome === 'complete' || run.outcome === 'partial' ? 'done' : run.outcome === 'expired' ? 'expired' : 'refused';
  if (state !== 'done' && run.options.ticked) await lookAgain(world, run);
  if (tick.state === state && problem === undefined) return;
  await moveTick(world, tick, { state, started: run.id, ...(problem ? { say: sayOf(world, tick, problem) } : {}) });
}

/** The problem to report: the run's own, or that of its first failed line. */
async function problemOfRun({ table }: Pick<ControlWorld, 'table'>, run: Run): Promise<Problem | undefined> {
  const { id, outcome, problem, warnings = [] } = run;
  if (outcome === 'complete') return warnings.find(({ code }) => code === 'DRIFT_GONE');
  if (outcome === 'partial') return undefined;
  if (problem) return problem;
  const more = `Run \`lockkeeper show ${id.slice(0, 12)}\` for details.`;
  const failed = outcome === 'failed' ? firstFailure(await readLinesOfRound(table, run)) : undefined;
  if (failed) return { ...failed.problem, message: `Line ${failed.line}: ${failed.problem.message}` };
  return { code: 'INTERNAL', message: `Run ${id.slice(0, 12)} ended with status ${outcome ?? 'unknown'}.`, hint: more };
}

/** Queues every dashboard request that started or approved the run. Idempotent. */
export async function wakeTickers(world: Pick<ControlWorld, 'table' | 'queues'>, run: Pick<Run, 'id' | 'repository' | 'options' | 'board'>): Promise<void> {
  if (run.options.ticked === undefined && !run.board) return;
  for (const { tick } of await readTickers(world.table, run)) await world.queues.control({ format: 5, look: 'dashboard', tick, group: run.repository.id });
}
