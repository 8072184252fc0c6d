import type { Client } from 'pg';
import type { PostgresAddress } from './address.ts';
import { logIn } from './client.ts';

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
