/**
 * Tells whether a failed migration left anything behind. Every write to a schema or a row takes a transaction id, whose
 * status any role can read: https://www.postgresql.org/docs/current/functions-info.html#FUNCTIONS-INFO-SNAPSHOT
 */
import type { Client } from 'pg';
import type { PostgresAddress } from './address.ts';
import { findTables, tableShapes } from './history-tables.ts';
import { readOnly } from './read-only.ts';

/** `recorded`: the last commit wrote the row of a complete migration. `other` includes those of other clients. */
export type Commits = 'none' | 'recorded' | 'other';

const maxTransactions = 10_000n;

/** A row's `xmin` has only the low 32 bits of the id. */
const lastCommitted = `
  SELECT (max(id) % 4294967296)::text AS id FROM generate_series($1::bigint, $2::bigint - 1) id
  WHERE pg_xact_status(id::text::xid8) IS DISTINCT FROM 'aborted'`;

/** No transaction that starts later has a lower id. */
export const readNextTransaction = (address: PostgresAddress, ending: AbortSignal): Promise<bigint> =>
  readOnly(address, ending, nextTransaction);

/** What the whole server has committed from the transaction `first` on. */
export function readCommits(address: PostgresAddress, ending: AbortSignal, first: bigint): Promise<Commits> {
  return readOnly(address, ending, async (client) => {
    // A statement can outlive the client that sent it, and commit later.
    const open = await client.query("SELECT FROM pg_locks WHERE locktype = 'transactionid' OR NOT granted");
    const next = await nextTransaction(client);
    if (open.rows.length > 0 || next < first || next - first > maxTransactions) return 'other';
    const [last] = (await client.query<{ id: string | null }>(lastCommitted, [first, next])).rows;
    if (!last?.id) return 'none';
    return (await hasRecordedMigration(client, last.id)) ? 'recorded' : 'other';
  });
}

async function nextTransaction(client: Client): Promise<bigint> {
  const { rows } = await client.query('SELECT pg_snapshot_xmax(pg_current_snapshot())::text AS id');
  return BigInt(rows[0].id);
}

async function hasRecordedMigration(client: Client, transaction: string): Promise<boolean> {
  for (const shape of tableShapes.filter(({ commitsEachFile }) => commitsEachFile))
    for (const name of await findTables(client, shape))
      if ((await client.query(`SELECT FROM ${name} WHERE xmin::text = $1`, [transaction])).rowCount) return true;
  return false;
}
