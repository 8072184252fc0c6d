import { isUnreadable, problemOf } from '../errors/error.ts';
import { closeEarly } from './close-early.ts';
import type { Run } from './items.ts';
import { readRun } from './run-store.ts';
import type { Ports } from './world.ts';

/** Runs `step`, and fails the run if the scope's stored state proves unreadable before any line has started. */
export async function failIfLedgerUnreadable(ports: Ports, run: Run, step: () => Promise<void>): Promise<void> {
  try {
    await step();
  } catch (error) {
    const problem = problemOf(error);
    const now = isUnreadable(problem.code) ? await readRun(ports.table, run.id) : undefined;
    if (now?.phase !== run.phase) throw error;
    await closeEarly(ports, now, 'failed', problem.message, problem);
  }
}
