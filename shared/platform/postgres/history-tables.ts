/** The tables in which migration tools record what they have run. */
import type { Client } from 'pg';
import type { MigrationTool } from '../../ports/migration-history.ts';

interface TableShape {
  readonly tool: MigrationTool;
  /** Identify the table, because its name and schema are configurable. */
  readonly columns: readonly string[];
  /** An SQL expression for the keys of a row. */
  readonly keys: string;
  /** The column that says when a row was written. */
  readonly time?: string;
  /** A table of this name may have more columns. */
  readonly usualName?: string;
  /** A LIKE pattern for the name, where the columns alone could be an application's. */
  readonly nameLike?: string;
  /** The condition for a row whose migration is applied. */
  readonly applied?: (table: string) => string;
  /** The tool skips a migration even if its row says that it was rolled back. */
  readonly skipsRolledBack?: true;
  /** A transaction never holds one file's row and a part of the next file. */
  readonly commitsEachFile?: true;
}

const tableShapes: readonly TableShape[] = [
  { tool: 'alembic', columns: ['version_num'], keys: 'version_num', usualName: 'alembic_version' },
  {
    tool: 'django',
    columns: ['id', 'app', 'name', 'applied'],
    keys: "app || '/' || name",
    time: 'applied',
    commitsEachFile: true,
  },
  {
    tool: 'drizzle',
    columns: ['id', 'hash', 'created_at'],
    keys: 'unnest(ARRAY[hash::text, created_at::text])',
  },
  {
    tool: 'goose',
    columns: ['id', 'version_id', 'is_applied', 'tstamp'],
    keys: 'version_id',
    time: 'tstamp',
    commitsEachFile: true,
    // Older releases record a rollback in a new row.
    applied: (table) => `is_applied AND id IN (SELECT max(id) FROM ${table} GROUP BY version_id)`,
    skipsRolledBack: true,
  },
  {
    tool: 'knex',
    columns: ['id', 'name', 'batch', 'migration_time'],
    keys: "regexp_replace(name, '[.][a-z]+$', '')",
    time: 'migration_time',
  },
  { tool: 'kysely', columns: ['name', 'timestamp'], keys: 'name', time: '"timestamp"', nameLike: '%kysely%' },
  { tool: 'node-pg-migrate', columns: ['id', 'name', 'run_on'], keys: 'name', time: 'run_on' },
  {
    tool: 'prisma',
    columns: ['migration_name', 'finished_at', 'rolled_back_at'],
    usualName: '_prisma_migrations',
    keys: 'migration_name',
    time: 'finished_at',
    applied: () => 'finished_at IS NOT NULL AND rolled_back_at IS NULL',
  },
  { tool: 'rails', columns: ['version'], keys: 'version', nameLike: '%migrations%', commitsEachFile: true },
  { tool: 'supabase', columns: ['version', 'statements'], keys: 'version', usualName: 'schema_migrations' },
];

/** Sequelize, TypeORM and MikroORM use `name`, Flyway `script` and yoyo `migration_id`. The rest are common in scripts. */
const nameColumns = ['name', 'filename', 'file_name', 'file', 'migration', 'migration_name', 'migration_id', 'script'];

/** A query calls its table `entry`. */
const otherShape: TableShape = {
  tool: 'other',
  columns: nameColumns,
  keys: `regexp_replace(unnest(array_remove(ARRAY[${nameColumns.map((name) => `to_jsonb(entry.*)->>'${name}'`).join()}], NULL)), '^.*/|([.]up)?([.](sql|[cm]?[jt]s|py|rb|go|php|sh))?$', '', 'g')`,
  applied: () => "to_jsonb(entry.*)->>'success' IS DISTINCT FROM 'false'",
};

/** A large table of such a name is an application's. */
const otherTables = `
  SELECT DISTINCT attrelid::regclass::text AS name FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid
  WHERE relkind = 'r' AND attname = ANY($1) AND relname ~* '(migrations?|(migrations?|schema)_?history|sequelize_?meta)$'
    AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(attrelid, 'SELECT')
    AND reltuples < 10000`;

const tablesWithColumns = `
  SELECT attrelid::regclass::text AS name FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid
  WHERE relkind = 'r' AND relname LIKE $3 AND attnum > 0 AND NOT attisdropped
    AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(attrelid, 'SELECT')
  GROUP BY attrelid, relname HAVING array_agg(attname::text ORDER BY attnum) = $1
    OR (relname = $2 AND array_agg(attname::text) @> $1)`;

/** The readable tables of each shape, with their names quoted for SQL. */
export async function findTables(client: Client): Promise<Map<TableShape, string[]>> {
  const select = async (sql: string, values: unknown[]): Promise<string[]> =>
    (await client.query<{ name: string }>(sql, values)).rows.map(({ name }) => name);
  const found = new Map<TableShape, string[]>();
  for (const shape of tableShapes)
    found.set(shape, await select(tablesWithColumns, [shape.columns, shape.usualName, shape.nameLike ?? '%']));
  const known = new Set([...found.values()].flat());
  const others = (await select(otherTables, [otherShape.columns])).filter((name) => !known.has(name));
  found.set(otherShape, others);
  return new Map([...found].map(([shape, names]) => [shape, names.filter((name) => !isBackup(name, names))]));
}

/** A copy that someone made before a repair, such as `schema_migrations_backup`. */
function isBackup(name: string, all: readonly string[]): boolean {
  const original = name.replace(/^backups?[._]|_(?:(?:backup|bak|copy|old)[_\d]*|20\d\d[_\d]{4,})$/, '');
  return original !== name && all.includes(original);
}
