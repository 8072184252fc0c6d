/** The `historyKey`s under which the tools' tables would list a migration. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { historyKey, type MigrationRecord } from '../../../model/ledger/migration-record.ts';
import type { HistoryTable } from '../model/history-table.ts';
import type { Migration } from '../model/migration.ts';
import { isDefinite, type RecordedMigration, shortDigest, slotOf } from '../model/record.ts';
import { historyTables } from '../tools/registry.ts';

/** Limits each list of files, because the keys share a ledger item or a line's item. */
export const maxKeyedFiles = 100;

/** The tables with a row for each migration. */
export const fullTables: readonly HistoryTable[] = historyTables.filter(({ ancestry }) => !ancestry);
/** Those that list only the latest ones. */
export const headTables: readonly HistoryTable[] = historyTables.filter(({ ancestry }) => ancestry);

export const keysIn = (tables: readonly HistoryTable[], tree: SourceTree, file: Migration): string[] => [
  ...new Set(tables.flatMap((table) => table.keysOf(tree, file).map((key) => historyKey(table.shape.tool, key)))),
];

/** A file that is known by its revision is in no table of names. */
export const tableKeysOf = (tree: SourceTree, file: Migration): string[] =>
  keysIn(file.knownBy === 'revision' ? headTables : historyTables, tree, file);

const keyedSlot = (file: RecordedMigration): string => shortDigest(slotOf(file));

/** For the record, because a later commit no longer has these files as they ran. @param own oldest first. */
export function packTableKeys(tree: SourceTree, own: readonly Migration[]): MigrationRecord['tableKeys'] {
  const newest = own.filter(isDefinite).slice(-maxKeyedFiles);
  if (newest.length === 0) return undefined;
  return Object.fromEntries(newest.map((file) => [keyedSlot(file), tableKeysOf(tree, file)]));
}

export interface KeySources {
  readonly tree: SourceTree;
  readonly current: readonly Migration[];
  /** The migrations of the parent's git branch. */
  readonly ofParent: readonly Migration[];
  /** The text of `run` and its scripts. */
  readonly commands: string;
  readonly recorded: MigrationRecord['tableKeys'];
}

/**
 * The keys that show that a file has run: those that it had then, and those of the revisions that follow it now.
 * @param merged recorded keys to leave out, because one of the parent's revisions has taken them since.
 */
export function keysBehind(
  { tree, current, recorded }: KeySources,
  ran: RecordedMigration,
  merged: ReadonlySet<string> = new Set(),
): string[] {
  const now = current.find((file) => slotOf(file) === slotOf(ran));
  const files = now ? [now] : [];
  const asRun = recorded?.[keyedSlot(ran)] ?? files.flatMap((file) => tableKeysOf(tree, file));
  const later = headTables.flatMap(({ shape, ancestry }) =>
    (ancestry?.keysFrom(tree, current, files) ?? []).map((key) => historyKey(shape.tool, key)),
  );
  return [...asRun.filter((key) => !merged.has(key)), ...later];
}
