/** Outcomes that every kind of line job can return. */

import type { JobOutcome } from '../../model/run/run-line.ts';

export const emptyResult = { changes: [], outputs: {} } as const;

/** The line is skipped because another run holds the lease. */
export const leaseLost = (holder = 'unknown'): JobOutcome => ({
  result: {
    ...emptyResult,
    status: 'skipped',
    problem: { code: 'LOCK_LOST', message: `Run ${holder} took over the lease on this scope.` },
  },
});

/** The line is skipped because the approval does not cover it. The caller must first mark the round as stale (P7). */
export const planStale = (message: string): JobOutcome => ({
  result: { ...emptyResult, status: 'skipped', planStale: true, problem: { code: 'PLAN_STALE', message } },
});
