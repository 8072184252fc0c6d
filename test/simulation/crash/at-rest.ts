import { liveLeases } from '../../support/ports/agreement.ts';
import type { Workbench } from '../../support/ports/workbench.ts';
import { runsOf } from '../property/stage.ts';

/** Statuses of records that still need processing. */
const due = new Set(['recorded', 'open', 'untold']);

/** Whether the sweep has nothing left to do. */
export function leavesNothing(bench: Workbench): boolean {
  // A stalled worker may have taken the lease of a finished run. That lease expires on its own (P3).
  return (
    runsOf(bench).every((run) => ['done', 'waiting', 'awaiting'].includes(run.phase) && !(run.outcome === 'failed' && run.resumeAt !== undefined)) &&
    !bench.memory.each().some((item) => due.has(String(item['status']))) &&
    liveLeases(bench).length === 0
  );
}
