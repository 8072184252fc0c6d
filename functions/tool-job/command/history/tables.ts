/** The tables in which migration tools record what they have run. These tools can skip a file and still exit with 0. */
import { posix } from 'node:path';
import { contentOf, fileOf, isDjangoMigration, type Migration } from '../../../../shared/engine/migrations/list.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import { sha256 } from '../../../../shared/json/sha256.ts';

export interface TableShape {
  /** Identify the table, because its name and schema are configurable. */
  readonly columns: readonly string[];
  /** An SQL expression for the keys of a row. */
  readonly keys: string;
  /** The column that says when a row was written. */
  readonly time?: string;
  /** A table of this name may have more columns. */
  readonly usualName?: string;
}

/** Has a row for each migration. */
interface HistoryTable extends TableShape {
  /** The migration has run if the table has one of these. */
  keysOf(tree: SourceTree, migration: Migration): string[];
  /** Those of a folder's migrations that the table should have. */
  expected(
    tree: SourceTree,
    folder: readonly Migration[],
    isRecorded: (one: Migration) => boolean,
  ): readonly Migration[];
}

const stemOf = ({ name }: Migration): string => name.replace(/(\.up)?\.\w+$/, '');

/** Without the extension, because a tool may run compiled files. The table is another tool's if it has none of them. */
const byName: Pick<HistoryTable, 'keysOf' | 'expected'> = {
  keysOf: (_, one) => [stemOf(one), `${stemOf(one)}.up`],
  expected: (_, folder, isRecorded) => (folder.some(isRecorded) ? folder : []),
};

const drizzle: HistoryTable = {
  columns: ['id', 'hash', 'created_at'],
  keys: 'unnest(ARRAY[hash::text, created_at::text])',
  keysOf: (tree, one) => [String(Number(one.position)), sha256(tree.files.get(fileOf(one))?.body ?? '')],
  // A baseline records only the last of the migrations that it stands for.
  expected: (_, folder, isRecorded) =>
    folder.slice(folder.findIndex(isRecorded) + 1).filter(({ ifLate }) => ifLate === 'skipped'),
};

const django: HistoryTable = {
  columns: ['id', 'app', 'name', 'applied'],
  time: 'applied',
  keys: "app || '/' || name",
  keysOf: (tree, one) => appLabels(tree, posix.dirname(one.folder)).map((app) => `${app}/${stemOf(one)}`),
  expected: (tree, folder) =>
    folder.filter((one) => one.folder.endsWith('/migrations') && isDjangoMigration(tree, one)),
};

const knex: HistoryTable = {
  ...byName,
  columns: ['id', 'name', 'batch', 'migration_time'],
  time: 'migration_time',
  keys: "regexp_replace(name, '[.][a-z]+$', '')",
};

const nodePgMigrate: HistoryTable = { ...byName, columns: ['id', 'name', 'run_on'], keys: 'name', time: 'run_on' };

export const alembicTable: TableShape = { columns: ['version_num'], keys: 'version_num', usualName: 'alembic_version' };

export const historyTables: readonly HistoryTable[] = [drizzle, django, knex, nodePgMigrate];

/** Django names an app after its folder, unless its AppConfig has a `label`. */
function appLabels(tree: SourceTree, folder: string): string[] {
  const code = ['apps.py', 'app.py', 'config.py', '__init__.py'].map((name) =>
    contentOf(tree, posix.join(folder, name)),
  );
  return [posix.basename(folder), ...(code.join('\n').match(/(?<=\blabel\b[^=\n]*= *["'])\w+/g) ?? [])];
}
