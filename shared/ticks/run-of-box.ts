import { createHash } from 'node:crypto';
import type { Tick } from '../dashboard/tick.ts';
import { runIdOf } from '../run/create-run.ts';
import type { Run } from '../run/items.ts';
import { readRun } from '../run/run-store.ts';
import type { JobWorld } from '../run/world.ts';
import { readTickers } from './tickers.ts';

/** A safety limit on runs for the same checkbox and digest. */
const mostAttempts = 100;

/** The idempotency key of a checkbox's nth run. */
const startOf = ({ repository, box, plan, environment, line, digest, run }: Tick, attempt: number): string =>
  `tick#${createHash('sha256')
    .update(JSON.stringify([repository, box, plan, environment, digest, run, attempt, ...(line === undefined ? [] : [line])]))
    .digest('hex')}`;

/** Identifies a checkbox's existing or next run. */
export interface BoxRun {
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
export async function runOfBox(world: Pick<JobWorld, 'table'>, tick: Tick, sk: string): Promise<BoxRun> {
  for (let attempt = 0; attempt < mostAttempts; attempt += 1) {
    const start = startOf(tick, attempt);
    const id = runIdOf(start, { plan: { name: tick.plan }, environment: tick.environment });
    const run = await readRun(world.table, id);
    if (!run) return { start, id };
    const isMine = (await readTickers(world.table, run)).some((one) => one.tick === sk);
    // mutation-point: dashboard.reuse-run
    if (run.phase !== 'done' || isMine) return { start, id, ...(run.phase === 'done' ? {} : { open: run }), ...(isMine ? { mine: id } : {}) };
  }
  throw new Error(`a checkbox for ${tick.plan} in ${tick.environment} has already started ${mostAttempts} runs for the same changes`);
}
