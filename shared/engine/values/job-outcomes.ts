/** Outcomes that every kind of line job can return. */

import type { Problem } from '../../errors/error.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import type { RunSecrets } from './run-secrets.ts';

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

export const blockedBy = (problem: Problem): JobOutcome => ({ result: { ...emptyResult, status: 'blocked', problem } });

/** Handles one line of a run. */
export type LineJob = (ports: WorkerPorts, run: Run, line: RunLine, secrets: RunSecrets) => Promise<JobOutcome>;

export const plannedAfterMerge = (why: string): JobOutcome => ({
  result: { ...emptyResult, status: 'pending', waitingFor: 'the merge', notes: { 'planned after merge': why } },
});
