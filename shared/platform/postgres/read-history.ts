import type { History, MigrationTool } from '../../ports/migration-history.ts';
import type { PostgresAddress } from './address.ts';
import { logIn } from './client.ts';
import { tableShapes } from './history-tables.ts';

const timeoutMs = 15_000;
const maxRows = 50_000;

const tablesWithColumns = `
  SELECT attrelid::regclass::text AS name FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid
  WHERE relkind = 'r' AND relname LIKE $3 AND attnum > 0 AND NOT attisdropped
    AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(attrelid, 'SELECT')
  GROUP BY attrelid, relname HAVING array_agg(attname::text ORDER BY attnum) = $1
    OR (relname = $2 AND array_agg(attname::text) @> $1)`;

/** Some tools use the server's clock, and others the job's. */
const startOnBothClocks = (startedAt: number): string =>
  `least(to_timestamp(${startedAt / 1000}), now() - interval '${Date.now() - startedAt} ms') - interval '1 s'`;

/** Only reads. */
export async function readHistory(address: PostgresAddress, ending: AbortSignal, startedAt: number): Promise<History> {
  const signal = AbortSignal.any([ending, AbortSignal.timeout(timeoutMs)]);
  const client = await logIn(address, signal);
  signal.addEventListener('abort', () => client.connection.stream.destroy());
  try {
    await client.query('BEGIN READ ONLY');
    // A query that waits for a lock would otherwise outlive its connection.
    await client.query(`SET LOCAL statement_timeout = ${timeoutMs}`);
    const found = new Map<MigrationTool, Map<string, boolean>>();
    for (const table of tableShapes) {
      const tables = await client.query<{ name: string }>(tablesWithColumns, [
        table.columns,
        table.usualName,
        table.nameLike ?? '%',
      ]);
      if (tables.rows.length === 0) continue;
      const isEarly = table.time ? `${table.time}::timestamptz < ${startOnBothClocks(startedAt)}` : 'false';
      const selects = tables.rows.map(
        ({ name }) =>
          `SELECT (${table.keys})::text AS key, (${isEarly}) IS TRUE AS early FROM ${name} WHERE ${table.applied?.(name) ?? 'true'}`,
      );
      const { rows } = await client.query<{ key: string; early: boolean }>(
        `${selects.join(' UNION ')} LIMIT ${maxRows}`,
      );
      if (rows.length === maxRows) throw Object.assign(new Error('The table is too long.'), { code: 'too many rows' });
      const recent = new Set(rows.filter(({ early }) => !early).map(({ key }) => key));
      found.set(table.tool, new Map(rows.map(({ key }) => [key, !recent.has(key)])));
    }
    return found;
  } finally {
    await client.end();
  }
}
