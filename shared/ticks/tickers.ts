import { decide } from '../approvals/decision.ts';
import type { Question } from '../approvals/question.ts';
import type { Table } from '../ports/table.ts';
import type { Run } from '../run/items.ts';
import { runLifetime } from '../run/run-log.ts';
import type { JobWorld } from '../run/world.ts';
import { absent } from '../table/condition.ts';
import { runPartition, tickerKey, tickerPrefix } from '../table/keys.ts';
import { write } from '../table/write.ts';

/** A user who started or approved a run from the dashboard, stored at `RUN#<id>` / `TICKED#<login>`. */
export interface Ticker {
  readonly login: string;
  /** Time of the user's first request, ISO 8601. */
  readonly at: string;
  /** Sort key of the request item, which is updated when the run ends. */
  readonly tick: string;
}

/** Keeps only each user's first request. */
export async function noteTicker(world: Pick<JobWorld, 'table' | 'ids' | 'clock'>, run: string, ticker: Ticker): Promise<void> {
  const ttl = Math.floor(world.clock.now() / 1000) + runLifetime;
  await write(world, tickerKey(run, ticker.login.toLowerCase()), { put: { ...ticker, ttl } }, absent);
}

/** A run's requesters, oldest first. The initiator comes from the run item, because a crash may have prevented their own record. */
export async function readTickers(table: Table, { id, options: { ticked } }: Pick<Run, 'id' | 'options'>): Promise<Ticker[]> {
  const items = await table.query(runPartition(id), tickerPrefix);
  const noted = items.map(({ login, at, tick }): Ticker => ({ login: String(login), at: String(at), tick: String(tick) }));
  const starter = ticked ? [{ login: ticked.by, at: ticked.at, tick: ticked.tick }] : [];
  const tickers = [...starter, ...noted.filter(({ login }) => login.toLowerCase() !== ticked?.by.toLowerCase())];
  return tickers.sort((a, b) => (a.at === b.at ? (a.login < b.login ? -1 : 1) : a.at < b.at ? -1 : 1));
}

/**
 * Records each dashboard request as an approval, which is possible only once the run has a plan digest. Idempotent, and does not restore
 * withdrawn approvals.
 */
export async function decideAsTicked(
  world: Pick<JobWorld, 'table' | 'ids'>,
  run: Pick<Run, 'id' | 'options'>,
  asked: Pick<Question, 'digest' | 'q'>,
): Promise<void> {
  for (const { login, at, tick } of await readTickers(world.table, run))
    await decide(world, { ...asked, run: run.id }, { verdict: 'approve', person: { name: login, through: 'tick' }, at, told: tick });
}
