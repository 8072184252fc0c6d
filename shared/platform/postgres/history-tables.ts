/** Finds the tables in which migration tools record what they have run. */

import type { Client } from 'pg';
import { historyTables } from '../../engine/migrations/tools/registry.ts';
import type { TableShape } from '../../ports/migration-history.ts';

const shapes = [...new Set(historyTables.map(({ shape }) => shape))];

/** A large table of such a name is an application's. */
const tablesWithAnyColumn = (only: string): string => `
  SELECT DISTINCT attrelid::regclass::text AS name FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid
  WHERE relkind = 'r' AND attname = ANY($1) AND relname ~* $2 ${only}
    AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(attrelid, 'SELECT')
    AND reltuples < 10000`;

const tablesWithColumns = (only: string): string => `
  SELECT attrelid::regclass::text AS name FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid
  WHERE relkind = 'r' AND relname LIKE $3 AND attnum > 0 AND NOT attisdropped ${only}
    AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(attrelid, 'SELECT')
  GROUP BY attrelid, relname HAVING array_agg(attname::text ORDER BY attnum) = $1
    OR (relname = $2 AND array_agg(attname::text) @> $1)`;

/** The readable tables of each shape, with their names quoted for SQL. @param among the OIDs of the only candidates */
export async function findTables(client: Client, among?: readonly number[]): Promise<Map<TableShape, string[]>> {
  const only = among ? `AND attrelid = ANY('{${among}}')` : '';
  const select = async (sql: string, values: unknown[]): Promise<string[]> =>
    (await client.query<{ name: string }>(sql, values)).rows.map(({ name }) => name);
  const found = new Map<TableShape, string[]>();
  for (const shape of shapes.filter(({ anyColumnIn }) => !anyColumnIn))
    found.set(shape, await select(tablesWithColumns(only), [shape.columns, shape.usualName, shape.nameLike ?? '%']));
  const known = new Set([...found.values()].flat());
  for (const shape of shapes.filter(({ anyColumnIn }) => anyColumnIn)) {
    const names = await select(tablesWithAnyColumn(only), [shape.columns, shape.anyColumnIn]);
    found.set(
      shape,
      names.filter((name) => !known.has(name)),
    );
  }
  return new Map([...found].map(([shape, names]) => [shape, names.filter((name) => !isBackup(name, names))]));
}

/** A copy that someone made before a repair, such as `schema_migrations_backup`. */
function isBackup(name: string, all: readonly string[]): boolean {
  const original = name.replace(/^backups?[._]|_(?:(?:backup|bak|copy|old)[_\d]*|20\d\d[_\d]{4,})$/, '');
  return original !== name && all.includes(original);
}
