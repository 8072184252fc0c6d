import type { Harness } from '../../support/harness/harness.ts';
import { liveLeases } from '../../support/invariants/consistency.ts';
import { runsOf } from '../property/state.ts';

/** Statuses of records that still need processing. */
const due = new Set(['recorded', 'open', 'untold', 'unsent']);

/** Whether the sweep has nothing left to do. */
export function isIdle(harness: Harness): boolean {
  // A stalled worker may have taken the lease of a finished run. That lease expires on its own (P3).
  return (
    runsOf(harness).every(
      (run) =>
        ['done', 'waiting', 'awaiting'].includes(run.phase) &&
        !(run.outcome === 'failed' && run.timers.resumeAt !== undefined),
    ) &&
    !harness.memory.each().some((item) => due.has(String(item['status']))) &&
    liveLeases(harness).length === 0
  );
}
