import type { Problem } from '../../../errors/error.ts';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import {
  type HistoryFinding,
  type MigrationRecord,
  migrationsChanged,
} from '../../../model/ledger/migration-record.ts';
import { describeConflicts, findConflicts } from '../history/conflicts.ts';
import { declaredFiles, listMigrations } from '../listing/list.ts';
import { newestPaths } from '../model/migration.ts';
import { isDefinite, unpackMigrations } from '../model/record.ts';

/** Checks a line that no longer has `migrations` against the folders of its last run. */
export function warnOfUndeclared(line: string, tree: SourceTree, record: MigrationRecord): HistoryFinding | undefined {
  const ran = unpackMigrations(record);
  const former = { path: '.', migrations: [...new Set(ran.filter(isDefinite).map(({ folder }) => folder))] };
  const conflicts = findConflicts(listMigrations(tree, declaredFiles(tree, former), former), ran);
  if (conflicts.length === 0) return undefined;
  const message = `Line ${line} no longer has \`migrations\`, and changes files of its last run: ${describeConflicts(conflicts)}.`;
  const hint = 'The migration tool may skip the change. Restore the files, and put the change in a new migration.';
  return migrationsChanged('warn', message, hint);
}

/** @param folders those with migrations that the line's command or settings name, and that `migrations` leaves out. */
export function undeclaredFolderWarnings(line: string, folders: readonly string[]): Problem[] {
  if (folders.length === 0) return [];
  const message = `Line ${line} may skip the migrations in ${newestPaths(folders, 3)}, or miss an edit there. Its command or settings name that folder, but \`migrations\` does not.`;
  const hint =
    'If the tool does not run migrations from there, move them to the others. Otherwise add each folder to `migrations`, unless another line runs it. If every run applies all of its files, add it to `when_changed` instead.';
  return [migrationsChanged('warn', message, hint).problem];
}
