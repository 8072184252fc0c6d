import { liveLeases } from '../../support/ports/agreement.ts';
import type { Workbench } from '../../support/ports/workbench.ts';
import { runsOf } from '../property/stage.ts';

/** Records of which somebody has still to make something. */
const due = new Set(['recorded', 'open', 'untold']);

/** Nothing that the table holds is left for the schedule: every run has ended, waits for an event or asks, and every record was looked at. */
export function leavesNothing(bench: Workbench): boolean {
  // Whoever stood still past its own claim may have taken the lease of a run that is over: it runs out by itself (P3).
  return (
    runsOf(bench).every((run) => ['done', 'waiting', 'awaiting'].includes(run.phase) && !(run.outcome === 'failed' && run.resumeAt !== undefined)) &&
    !bench.memory.each().some((item) => due.has(String(item['status']))) &&
    liveLeases(bench).length === 0
  );
}
