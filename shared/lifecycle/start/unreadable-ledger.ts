import { isUnreadable, problemOf } from '../../errors/error.ts';
import { followsBranch, type Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { closeEarly } from '../finish/close-early.ts';
import { checkBranchState } from './check-commit.ts';

/** Runs `step`, and fails the run if the scope's stored state proves unreadable before any line has started. */
export async function failIfLedgerUnreadable(ports: Ports, run: Run, step: () => Promise<void>): Promise<void> {
  try {
    await step();
  } catch (error) {
    const problem = problemOf(error);
    const now = isUnreadable(problem.code) ? await readRun(ports.table, run.id) : undefined;
    if (now?.phase !== run.phase) throw error;
    // The run of a closed pull request fails before it has learned that it is a removal.
    const isClosed =
      now.kind === undefined &&
      now.pullRequest !== undefined &&
      followsBranch(now) &&
      (await checkBranchState(ports, now)).is === 'destroy';
    await closeEarly(ports, isClosed ? { ...now, kind: 'destroy' } : now, 'failed', problem.message, problem);
  }
}
