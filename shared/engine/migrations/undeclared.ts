import type { SourceTree } from '../../iac/checkout/tree.ts';
import { type HistoryFinding, type MigrationRecord, migrationsChanged } from '../../model/ledger/migration-record.ts';
import { describeConflicts, findConflicts } from './conflicts.ts';
import { declaredFiles, listMigrations } from './list.ts';
import { isDefinite, unpackMigrations } from './record.ts';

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
