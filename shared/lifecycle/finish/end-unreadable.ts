import { isUnreadable, problemOf } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { closeEarly } from './close-early.ts';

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
