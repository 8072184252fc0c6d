import { createHash } from 'node:crypto';
import type { Run } from '../../model/run/run.ts';
import { readRequesters } from '../../reporting/dashboard/requesters.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { runIdOf } from '../../store/runs/create-run.ts';
import { readRun } from '../../store/runs/run-store.ts';

/** A safety limit on runs for the same checkbox and digest. */
const maxAttempts = 100;

/** The idempotency key of a checkbox's nth run. */
const startOf = ({ repository, box, plan, environment, line, digest, run }: DashboardRequest, attempt: number): string =>
  `tick#${createHash('sha256')
    .update(JSON.stringify([repository, box, plan, environment, digest, run, attempt, ...(line === undefined ? [] : [line])]))
    .digest('hex')}`;

/** Identifies a checkbox's existing or next run. */
export interface CheckboxRun {
  readonly start: string;
  readonly id: string;
  /** The run, if it exists and is unfinished. */
  readonly open?: Run;
  /** The run id, if this request already started or joined the run. */
  readonly mine?: string;
}

/**
 * Finds the checkbox's unfinished run, so that concurrent requesters share it, or else the next free run id. A redelivered request gets its
 * original run, even if finished.
 */
export async function findCheckboxRun(ports: Pick<BasePorts, 'table'>, request: DashboardRequest, sk: string): Promise<CheckboxRun> {
  for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
    const start = startOf(request, attempt);
    const id = runIdOf(start, { plan: { name: request.plan }, environment: request.environment });
    const run = await readRun(ports.table, id);
    if (!run) return { start, id };
    const isMine = (await readRequesters(ports.table, run)).some((one) => one.tick === sk);
    // mutation-point: dashboard.reuse-run
    if (run.phase !== 'done' || isMine) return { start, id, ...(run.phase === 'done' ? {} : { open: run }), ...(isMine ? { mine: id } : {}) };
  }
  throw new Error(`a checkbox for ${request.plan} in ${request.environment} has already started ${maxAttempts} runs for the same changes`);
}
