import { declaredFiles, listMigrations } from '../../../../shared/engine/migrations/listing/list.ts';
import type { HistoryTable } from '../../../../shared/engine/migrations/model/history-table.ts';
import { fileOf, type Migration, newestPaths } from '../../../../shared/engine/migrations/model/migration.ts';
import { isDefinite } from '../../../../shared/engine/migrations/model/record.ts';
import { fullTables, headTables } from '../../../../shared/engine/migrations/tables/keys.ts';
import { firstAnswer } from '../../../../shared/engine/migrations/tools/registry.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import { byTool } from '../../../../shared/model/ledger/migration-record.ts';
import type { History, TableRows } from '../../../../shared/ports/migration-history.ts';
import type { JobContext } from '../../driver/driver.ts';
import { findLagging } from './lagging-schemas.ts';
import { firstRead } from './migrated-url.ts';
import { ownTables } from './own-tables.ts';

export interface Comparison {
  /** The paths of the migrations that the table lacks. */
  readonly unrecorded?: string[];
  /** The paths of those that only some schemas have. No schema is named, because that may be a customer's name. */
  readonly lagging?: string[];
  /** The paths of those that it has. */
  readonly recorded?: string[];
  /** The paths of those that it had before the command started. */
  readonly recordedEarlier?: string[];
}

/** When the command started, and what the tables had then, if they were read. */
interface Start {
  readonly at: number;
  readonly history: History | undefined;
}

export async function readStart(job: JobContext<CommandWork>, tree: SourceTree, url: string): Promise<Start> {
  const wanted = firstRead(job.work, tree);
  // The command may create the database. The read after it reports any other failure.
  const read =
    wanted !== 'none' ? await readOrWarn({ ...job, warn: () => undefined }, tree, url, Date.now()) : undefined;
  const history = read && byTool(read.filter(({ tool }) => wanted === 'all' || tool === wanted));
  return { at: Date.now(), history };
}

/** Compares the migrations with the tool's own table, and leaves out what is unknown. No row leaves the job. */
export async function compareWithTable(
  job: JobContext<CommandWork>,
  tree: SourceTree,
  url: string,
  start: Start,
): Promise<Comparison> {
  const tables = await readOrWarn(job, tree, url, start.at);
  if (!tables) return {};
  const history = byTool(tables);
  const all = migrationsOf(job.work, tree);
  const definite = all.filter(isDefinite);
  const folders = [...Map.groupBy(definite, ({ folder }) => folder).values()];
  const byFolder = folders.map((own) => missingFrom(history, tree, own));
  if (byFolder.some(Boolean)) warnOfUnlisted(job, folders.filter((_, at) => !byFolder[at]).flat());
  const revisions = skippedByAncestry(job, history, tree, all);
  const missing = [...byFolder, revisions].flatMap((files = []) => files.map(fileOf));
  const isKnown = revisions !== undefined || (byFolder.length > 0 && !byFolder.includes(undefined));
  const atStart = new Set(start.history && listedIn(start.history, tree, definite));
  const recordedEarlier = definite
    .filter((file) => atStart.has(file) || wasRecordedEarlier(history, tree, file))
    .map(fileOf);
  const lagging = findLagging(tables, definite, (table) => listedIn(byTool([table]), tree, definite)).map(fileOf);
  return {
    ...(lagging.length > 0 && { lagging }),
    recorded: listedIn(history, tree, definite).map(fileOf),
    ...((isKnown || missing.length > 0) && { unrecorded: missing }),
    ...(recordedEarlier.length > 0 && { recordedEarlier }),
  };
}

/** For folders that no table knows, although one knows the line's other folders. A second tool may have run them. */
function warnOfUnlisted(job: JobContext<CommandWork>, files: readonly Migration[]): void {
  // Python's tools do not list a file by its name alone.
  const paths = files.filter(({ name }) => !name.endsWith('.py')).map(fileOf);
  if (paths.length === 0) return;
  const message = `The job found no migration table that lists ${newestPaths(paths)}. Check that the command runs that folder.`;
  job.warn({ code: 'TOOL_WARNING', message });
}

export function migrationsOf({ root, command, migrations = [] }: CommandWork, tree: SourceTree): Migration[] {
  const line = { path: root.path, run: command.text, migrations };
  return listMigrations(tree, declaredFiles(tree, line), line);
}

const headsIn = (history: History, { shape }: HistoryTable): Iterable<string> => history.get(shape.tool)?.keys() ?? [];

/** For a table that lists only its heads: the files that these do not lead to. Undefined if that is unknown. */
function skippedByAncestry(
  job: JobContext<CommandWork>,
  history: History,
  tree: SourceTree,
  all: readonly Migration[],
): Migration[] | undefined {
  return firstAnswer(({ table, files }) => {
    if (!table?.ancestry) return undefined;
    const skipped = table.ancestry.skipped(tree, all, headsIn(history, table));
    const isUsed = all.some((file) => isDefinite(file) && file.knownBy && file.knownBy === files?.marked?.knownBy);
    const message = `Skipped migrations are not detected, because ${table.ancestry.whyUnknown}.`;
    if (!skipped && isUsed) job.warn({ code: 'TOOL_WARNING', message });
    return skipped;
  });
}

/** The tables with a row for each migration that the database has, each with its keys. */
const fullTablesIn = (history: History): { table: HistoryTable; keys: TableRows['keys'] }[] =>
  fullTables.flatMap((table) => {
    const keys = history.get(table.shape.tool);
    return keys ? { table, keys } : [];
  });

function listedIn(history: History, tree: SourceTree, all: readonly Migration[]): Migration[] {
  const found = fullTablesIn(history);
  const hasRow = (file: Migration): boolean =>
    found.some(({ table, keys }) => table.keysOf(tree, file).some((key) => keys.has(key)));
  const ancestors = headTables.flatMap((table) => table.ancestry?.applied(tree, all, headsIn(history, table)) ?? []);
  return [...all.filter(hasRow), ...ancestors];
}

function wasRecordedEarlier(history: History, tree: SourceTree, file: Migration): boolean {
  const found = fullTablesIn(history);
  const [byKeys] = found.flatMap(({ table, keys }) => table.ranEarlier?.(tree, file, keys) ?? []);
  const rows = found.flatMap(({ table, keys }) => table.keysOf(tree, file).flatMap((key) => keys.get(key) ?? []));
  return byKeys ?? (rows.length > 0 && rows.every((isEarly) => isEarly));
}

async function readOrWarn(
  job: JobContext<CommandWork>,
  tree: SourceTree,
  url: string,
  startedAt: number,
): Promise<TableRows[] | undefined> {
  // Most jobs need neither the driver nor TLS.
  const [{ readHistory }, { addressFor }] = await Promise.all([
    import('../../../../shared/platform/postgres/read-history.ts'),
    import('./address.ts'),
  ]);
  try {
    return await readHistory(addressFor(job, url), job.ending, {
      startedAt,
      ownTables: (tool, tables) => ownTables(job.work, tree, tool, tables),
    });
  } catch (error) {
    const { code = 'no answer' } = error as NodeJS.ErrnoException;
    const advice = /CERT|SIGNATURE/.test(code)
      ? ' Commit the server’s CA certificate, and set PGSSLROOTCERT to its path under `env`.'
      : '';
    const message = `Skipped migrations are not detected, because the job could not read the migration tool’s table (${code}).${advice}`;
    job.warn({ code: 'TOOL_WARNING', message });
    return undefined;
  }
}

/**
 * Undefined if no table belongs to the folder's tool.
 * A database may still have the table of a tool that it used before, so a row in any table counts.
 */
function missingFrom(history: History, tree: SourceTree, folder: readonly Migration[]): Migration[] | undefined {
  const tables = fullTablesIn(history).map(({ table, keys }) => {
    const has = (file: Migration): boolean => table.keysOf(tree, file).some((key) => keys.has(key));
    return { has, expected: new Set(table.expected?.(tree, folder, has) ?? (folder.some(has) ? folder : [])) };
  });
  if (!tables.some(({ has, expected }) => expected.size > 0 || folder.some(has))) return undefined;
  return folder.filter(
    (file) => tables.some(({ expected }) => expected.has(file)) && !tables.some(({ has }) => has(file)),
  );
}
