/** How each migration tool's table names a file. A tool can skip a file and still exit with 0. */
import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { sha256 } from '../../json/sha256.ts';
import type { KnownBy } from '../../model/ledger/migration-record.ts';
import { type MigrationTool, numberedTools } from '../../ports/migration-history.ts';
import { contentOf, fileOf, isDjangoMigration, type Migration } from './migration.ts';
import type { RecordedMigration } from './record.ts';

/** Has a row for each migration. */
interface HistoryTable {
  readonly tool: MigrationTool;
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

/** A file's version as dbmate and Supabase store it, then as goose and Rails do, without leading zeros. */
export const versionsIn = (name: string): string[] => [
  ...new Set(/^(0*(\d+))[^/]*\.(?:sql|go|rb)$/.exec(name)?.slice(1)),
];

const byVersion: typeof byName = { ...byName, keysOf: (_, { name }) => versionsIn(name) };

/** Files with a tool's marker belong in its table, even if it has skipped them all. */
const markedBy =
  (marker: RegExp): HistoryTable['expected'] =>
  (tree, folder, isRecorded) =>
    folder.some(isRecorded) ? folder : folder.filter((one) => marker.test(contentOf(tree, fileOf(one))));

export const drizzleHash = (tree: SourceTree, one: Migration): string =>
  sha256(tree.files.get(fileOf(one))?.body ?? '');

export const drizzleTime = ({ position }: Migration): string => String(Number(position));

const drizzle: HistoryTable = {
  tool: 'drizzle',
  keysOf: (tree, one) =>
    one.name.endsWith('.sql') ? [...(one.ifLate === 'skipped' ? [drizzleTime(one)] : []), drizzleHash(tree, one)] : [],
  // A team that adopts Drizzle inserts one row for its existing schema, so files before the first row need none.
  expected: (_, folder, isRecorded) =>
    folder.slice(folder.findIndex(isRecorded) + 1).filter(({ ifLate }) => ifLate === 'skipped'),
};

const django: HistoryTable = {
  tool: 'django',
  keysOf: (tree, one) =>
    (one.name.endsWith('.py') ? appLabels(tree, posix.dirname(one.folder)) : []).map((app) => `${app}/${stemOf(one)}`),
  expected: (tree, folder) =>
    folder.filter((one) => one.folder.endsWith('/migrations') && isDjangoMigration(tree, one)),
};

/** TypeORM lists a migration's `name`, or else its class. Either ends in a time. */
const typeOrmNames = /(?<=\bclass |\bname(?:: string)? = ["'])[^\s"']{1,200}\d{13}\b/g;

const other: HistoryTable = {
  ...byName,
  tool: 'other',
  keysOf(tree, one) {
    const names = /\.[cm]?[jt]s$/.test(one.name) ? contentOf(tree, fileOf(one)).match(typeOrmNames) : [];
    return [...new Set([stemOf(one).replace(/\/.*/, ''), ...(names ?? []).slice(0, 2)])];
  },
};

export const historyTables: readonly HistoryTable[] = [
  drizzle,
  django,
  { ...byName, tool: 'knex' },
  { ...byName, tool: 'kysely', keysOf: (_, one) => [stemOf(one)] },
  { ...byName, tool: 'node-pg-migrate' },
  { ...byName, tool: 'prisma', keysOf: (_, { name }) => (name.includes('/') ? [posix.dirname(name)] : []) },
  { ...byVersion, tool: 'goose', expected: markedBy(/^-- *\+goose up\b|\bgoose\.Add\w*Migration/im) },
  { ...byVersion, tool: 'rails', expected: markedBy(/^-- *migrate:up\b|\bActiveRecord::Migration\b/m) },
  { ...byVersion, tool: 'supabase' },
  other,
];

const markedTools: Readonly<Record<KnownBy, MigrationTool>> = {
  revision: 'alembic',
  time: 'drizzle',
  number: 'goose',
  digits: 'rails',
};

/** The first match counts. */
const toolsByPath: readonly (readonly [RegExp, readonly MigrationTool[]])[] = [
  [/\.[cm]?[jt]s$/, ['knex', 'kysely', 'node-pg-migrate']],
  [/\.py$/, ['django', 'alembic']],
  [/\.rb$/, ['rails']],
  [/\.go$/, ['goose']],
  [/\/migration\.sql$/, ['prisma', 'drizzle']],
  [/(?:^|\/)supabase\/migrations\/[^/]+$/, ['supabase']],
  [/\.sql$/, ['knex', 'node-pg-migrate', 'supabase']],
];

/** The known tools that can run the file. */
export function toolsFor({ folder, name = '', knownBy }: RecordedMigration): readonly MigrationTool[] {
  if (knownBy) return [markedTools[knownBy]];
  return toolsByPath.find(([form]) => form.test(posix.join(folder, name)))?.[1] ?? [];
}

/** Tools that record only the version refuse a second file with it. Other tools would run a stray copy twice. */
export function findTwins(all: readonly Migration[]): Migration[][] {
  const numbered = all.filter(
    ({ name, position, knownBy }) => /^\d/.test(name) && position !== '' && knownBy !== 'time',
  );
  const groups = Map.groupBy(numbered, (one) => {
    const [digits = ''] = /^\d+/.exec(one.name) ?? [];
    const tools = toolsFor(one);
    const hasOnlyVersion = tools.length > 0 && tools.every((tool) => numberedTools.includes(tool));
    return `${one.folder} ${tools.includes('goose') ? BigInt(digits) : digits} ${hasOnlyVersion ? '' : one.digest}`;
  });
  return [...groups.values()].filter((some) => some.length > 1);
}

/**
 * `strict` tools fail on a row whose file the commit lacks, and `ordered` ones if an older file has yet to run.
 * node-pg-migrate does both while it has files to run, because it compares the two lists by index.
 * @param checksOrder a file has yet to run, and the command does not allow any order.
 */
export const refusingTools = (checksOrder: boolean): Record<'strict' | 'ordered', readonly MigrationTool[]> =>
  checksOrder
    ? {
        strict: ['knex', 'kysely', 'supabase', 'node-pg-migrate'],
        ordered: ['goose', 'kysely', 'supabase', 'node-pg-migrate'],
      }
    : { strict: ['knex', 'kysely', 'supabase'], ordered: [] };

/** Whether the commands tell their tool to run an older migration after a newer one. */
export const allowsAnyOrder = (commands: string): boolean =>
  /-allow-missing(?!=false)|--no-check-order|--check-order[ =]false|--include-all(?!=false)/.test(
    commands.replace(/^\s*#.*/gm, ''),
  );

/** Django names an app after its folder, unless its AppConfig has a `label`. */
export function appLabels(tree: SourceTree, folder: string): string[] {
  const code = ['apps.py', 'app.py', 'config.py', '__init__.py'].map((name) =>
    contentOf(tree, posix.join(folder, name)),
  );
  return [posix.basename(folder), ...(code.join('\n').match(/(?<=\blabel\b[^=\n]*= *["'])\w+/g) ?? [])];
}
