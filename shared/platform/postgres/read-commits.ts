/**
 * Tells whether a failed migration left anything behind. Every write to a schema or a row takes a transaction id, whose
 * status any role can read: https://www.postgresql.org/docs/current/functions-info.html#FUNCTIONS-INFO-SNAPSHOT
 */
import type { Client } from 'pg';
import type { PostgresAddress } from './address.ts';
import { logIn } from './client.ts';
import { findTables } from './history-tables.ts';

/**
 * `recorded`: the last commit wrote the row of a complete migration. `schema`: a commit after the last row changed the schema.
 * `other` may be only a tool's lock, or another client's work.
 */
export type Commits =
  { readonly are: 'none' | 'recorded' | 'other' } | { readonly are: 'schema'; readonly objects: readonly string[] };

/** Leaves out temporary and TOAST tables, and the rows that refreshing a materialized view rewrites. */
const changedObjects = `
  WITH own AS (SELECT oid, xmin, nspname FROM pg_namespace WHERE nspname !~ '^pg_'),
    relations AS (SELECT oid, xmin, relname, relkind FROM pg_class WHERE relnamespace IN (SELECT oid FROM own))
  SELECT DISTINCT name::text FROM (
    SELECT xmin, nspname AS name FROM own
    UNION ALL SELECT xmin, relname FROM relations WHERE relkind NOT IN ('m', 'i')
    UNION ALL SELECT pg_attribute.xmin, relname FROM pg_attribute JOIN relations ON relations.oid = attrelid
    UNION ALL SELECT pg_index.xmin, relname FROM pg_index JOIN relations ON relations.oid = indrelid AND relkind <> 'm'
    UNION ALL SELECT xmin, conname FROM pg_constraint WHERE connamespace IN (SELECT oid FROM own)
    UNION ALL SELECT xmin, typname FROM pg_type WHERE typnamespace IN (SELECT oid FROM own)
    UNION ALL SELECT xmin, proname FROM pg_proc WHERE pronamespace IN (SELECT oid FROM own)
    UNION ALL SELECT xmin, enumlabel FROM pg_enum
    UNION ALL SELECT xmin, tgname FROM pg_trigger
    UNION ALL SELECT xmin, polname FROM pg_policy) schema_rows
  WHERE xmin::text = ANY($1)`;

const maxTransactions = 10_000n;

/** A row's `xmin` has only the low 32 bits of the id. */
const notAborted = `
  SELECT (id % 4294967296)::text AS xid FROM generate_series($1::bigint, $2::bigint - 1) id
  WHERE pg_xact_status(id::text::xid8) IS DISTINCT FROM 'aborted' ORDER BY id`;

/** The lowest transaction id that a later write can get. Pass it to `readCommits` after the command. */
export const readNextTransaction = (address: PostgresAddress, ending: AbortSignal): Promise<bigint> =>
  readOnly(address, ending, nextTransaction);

/** What the whole server has committed from the transaction `first` on. */
export function readCommits(address: PostgresAddress, ending: AbortSignal, first: bigint): Promise<Commits> {
  return readOnly(address, ending, async (client): Promise<Commits> => {
    // A statement can outlive the client that sent it, and commit later.
    const open = await client.query("SELECT FROM pg_locks WHERE locktype = 'transactionid' OR NOT granted");
    const next = await nextTransaction(client);
    if (next < first || next - first > maxTransactions) return { are: 'other' };
    const ids = (await client.query<{ xid: string }>(notAborted, [first, next])).rows.map(({ xid }) => xid);
    const commits: Commits = ids.length === 0 ? { are: 'none' } : await classify(client, ids);
    return open.rows.length > 0 && commits.are !== 'schema' ? { are: 'other' } : commits;
  });
}

async function nextTransaction(client: Client): Promise<bigint> {
  const { rows } = await client.query('SELECT pg_snapshot_xmax(pg_current_snapshot())::text AS id');
  return BigInt(rows[0].id);
}

/** @param ids the transactions that were not rolled back, oldest first. */
async function classify(client: Client, ids: readonly string[]): Promise<Commits> {
  let lastRow = -1;
  for (const [shape, names] of await findTables(client))
    for (const name of names) {
      const at = await lastWriter(client, name, ids);
      if (at === ids.length - 1 && shape.commitsEachFile) return { are: 'recorded' };
      lastRow = Math.max(lastRow, at);
    }
  const { rows } = await client.query<{ name: string }>(changedObjects, [ids.slice(lastRow + 1)]);
  return rows.length > 0 ? { are: 'schema', objects: rows.map(({ name }) => name) } : { are: 'other' };
}

/** The index of the last of `ids` that wrote one of the table's rows, or -1. */
async function lastWriter(client: Client, table: string, ids: readonly string[]): Promise<number> {
  const select = `SELECT DISTINCT xmin::text AS xid FROM ${table} WHERE xmin::text = ANY($1)`;
  const writers = new Set((await client.query<{ xid: string }>(select, [ids])).rows.map(({ xid }) => xid));
  return ids.findLastIndex((id) => writers.has(id));
}

const timeoutMs = 15_000;

/** Runs `read` in a read-only transaction on a user's database. Each query sees what was committed before it. */
export async function readOnly<T>(
  address: PostgresAddress,
  ending: AbortSignal,
  read: (client: Client) => Promise<T>,
): Promise<T> {
  const signal = AbortSignal.any([ending, AbortSignal.timeout(timeoutMs)]);
  const client = await logIn(address, signal);
  signal.addEventListener('abort', () => client.connection.stream.destroy());
  try {
    await client.query('BEGIN ISOLATION LEVEL READ COMMITTED READ ONLY');
    // A query that waits for a lock would otherwise outlive its connection.
    await client.query(`SET LOCAL statement_timeout = ${timeoutMs}`);
    return await read(client);
  } finally {
    await client.end();
  }
}
