import type pg from 'pg';
import type { Clock } from '../../ports/clock.ts';
import { ResponseLost } from '../../ports/table.ts';
import type { PostgresAddress } from './address.ts';
import { connectFailure, databaseError, type Failure, statementFailure } from './failures.ts';
import { createPool, socketOf } from './pool.ts';

/**
 * Each call is one transaction and leaves nothing in the session, as a pooler in transaction mode requires.
 * @throws LockkeeperError STATE_DATABASE if the server refuses, or STORE_UNREACHABLE if it stays away.
 */
export interface Statements {
  /**
   * For SQL that is safe to repeat: it is sent again until the server answers. Without `values`, the text may hold
   * several statements, and the rows are those of the last.
   */
  query<Row>(text: string, values?: readonly unknown[]): Promise<Row[]>;
  /**
   * Takes effect at most once, and is not sent after `deadline`, which is in this machine's time.
   * @throws ResponseLost if it may have committed.
   */
  write<Row>(text: string, values: readonly unknown[], deadline?: number): Promise<Row[]>;
  /** The latest time at which a write that starts now may be sent. */
  writeDeadline(): number;
  /** Statements that have not been sent fail. */
  close(): Promise<void>;
}

/** In ms. */
export interface Timeouts {
  /** The longest that a write takes, with the wait for a connection. Callers check it against their claims (P1.2). */
  readonly write: number;
  /** How long the first query waits for a server that is waking up, unless the URL says so. */
  readonly firstAnswer: number;
  /** How long later queries wait for a server that restarts. */
  readonly restart: number;
  /** A query's connection counts as broken if nothing passes for this long. A large object may take longer in all. */
  readonly silence: number;
}

export const timeouts: Timeouts = { write: 5_000, firstAnswer: 30_000, restart: 60_000, silence: 20_000 };

const longestPauseMs = 1_000;

type Attempt<Row> = { readonly rows: Row[] } | { readonly failure: Failure; readonly error: unknown };

/** Calls `expire` if a connection takes too long. Returns a function that stops watching. */
type Watch = (client: pg.Client, expire: () => void) => () => void;

/** @param onWait is told, once, why a statement has been failing for about a second. */
export function connectStatements(
  address: PostgresAddress,
  clock: Clock,
  limits: Timeouts,
  onWait?: (reason: string) => void,
): Statements {
  const pool = createPool(address);
  let hasWaited = false;
  let patience = address.firstAnswerMs ?? limits.firstAnswer;

  async function attempt<Row>(statement: pg.QueryConfig, deadline: number, watch: Watch): Promise<Attempt<Row>> {
    let client: pg.Client;
    try {
      client = await pool.acquire(deadline - clock.now());
    } catch (error) {
      return { failure: connectFailure(error), error };
    }
    const stopWatching = watch(client, () => socketOf(client).destroy(new Error('no answer in time')));
    const result: Attempt<Row> = await client.query(statement).then(
      (results) => ({ rows: [results].flat().at(-1)?.rows as Row[] }),
      (error: unknown) => ({ failure: statementFailure(error), error }),
    );
    stopWatching();
    patience = limits.restart;
    pool.release(client, 'failure' in result && result.failure === 'unknown' ? 'broken' : 'usable');
    return result;
  }

  async function persist<Row>(send: () => Promise<Attempt<Row>>, deadline: number): Promise<Row[]> {
    for (let longest = 20; ; longest = Math.min(2 * longest, longestPauseMs)) {
      const result = await send();
      if ('rows' in result) return result.rows;
      const pause = longest * (0.5 + Math.random() / 2);
      if (result.failure === 'refused' || pool.isClosed() || clock.now() + pause >= deadline)
        throw databaseError(address, result.error, result.failure);
      if (longest === longestPauseMs && !hasWaited) {
        hasWaited = true;
        onWait?.(databaseError(address, result.error, result.failure).message);
      }
      await clock.sleep(pause);
    }
  }

  const writeDeadline = (): number => clock.now() + limits.write;
  const watchSilence: Watch = (client, expire) => {
    const socket = socketOf(client);
    socket.setTimeout(limits.silence, expire);
    return () => void socket.setTimeout(0, expire);
  };
  return {
    query<Row>(text: string, values: readonly unknown[] = []): Promise<Row[]> {
      const deadline = clock.now() + patience;
      return persist(() => attempt<Row>({ text, values: [...values] }, deadline, watchSilence), deadline);
    },
    write<Row>(text: string, values: readonly unknown[], deadline = writeDeadline()): Promise<Row[]> {
      const watchDeadline: Watch = (_client, expire) => {
        const timer = setTimeout(expire, Math.max(1, deadline - clock.now()));
        return () => clearTimeout(timer);
      };
      return persist(async () => {
        const result = await attempt<Row>({ text, values: [...values] }, deadline, watchDeadline);
        if ('rows' in result || result.failure !== 'unknown') return result;
        throw new ResponseLost(databaseError(address, result.error, 'unknown').message);
      }, deadline);
    },
    writeDeadline,
    close: async () => pool.close(),
  };
}

/** Keys as PostgreSQL text, which cannot hold NUL. The escape keeps byte order and prefixes. */

export const toKeyText = (key: string): string => key.replaceAll('\x01', '\x01\x03').replaceAll('\0', '\x01\x02');

export const fromKeyText = (text: string): string => text.replaceAll('\x01\x02', '\0').replaceAll('\x01\x03', '\x01');

/** SQL for "the column starts with the parameter". The lower bound lets PostgreSQL before 15 use the index. */
export const startsWith = (column: string, parameter: string): string =>
  `${column} >= ${parameter} AND starts_with(${column}, ${parameter})`;
