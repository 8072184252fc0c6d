import type { PostgresAddress } from '../../../../shared/platform/postgres/address.ts';
import { logIn } from '../../../../shared/platform/postgres/client.ts';
import { alembicTable, historyTables, type TableShape } from './tables.ts';

const timeoutMs = 15_000;
const maxRows = 50_000;

const tablesWithColumns = `
  SELECT attrelid::regclass::text AS name FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid
  WHERE relkind = 'r' AND attnum > 0 AND NOT attisdropped
    AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(attrelid, 'SELECT')
  GROUP BY attrelid, relname HAVING array_agg(attname::text ORDER BY attnum) = $1
    OR (relname = $2 AND array_agg(attname::text) @> $1)`;

/** The keys in each kind of history table that the database has. Only reads. */
export async function readHistory(
  address: PostgresAddress,
  ending: AbortSignal,
): Promise<Map<TableShape, Set<string>>> {
  const signal = AbortSignal.any([ending, AbortSignal.timeout(timeoutMs)]);
  const client = await logIn(address, signal);
  signal.addEventListener('abort', () => client.connection.stream.destroy());
  try {
    const found = new Map<TableShape, Set<string>>();
    for (const table of [...historyTables, alembicTable]) {
      const tables = await client.query<{ name: string }>(tablesWithColumns, [table.columns, table.usualName]);
      if (tables.rows.length === 0) continue;
      const selects = tables.rows.map(({ name }) => `SELECT (${table.keys})::text AS key FROM ${name}`);
      const { rows } = await client.query<{ key: string }>(`${selects.join(' UNION ')} LIMIT ${maxRows}`);
      if (rows.length === maxRows) throw Object.assign(new Error('The table is too long.'), { code: 'too many rows' });
      found.set(table, new Set(rows.map(({ key }) => key)));
    }
    return found;
  } finally {
    await client.end();
  }
}
