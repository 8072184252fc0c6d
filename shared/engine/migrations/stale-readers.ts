/** Finds migrations that have run, and that would load other files on a new database. */

import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { type HistoryFinding, migrationsChanged } from '../../model/ledger/migration-record.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { hasRun, pairMigrations, pathOf } from './conflicts.ts';
import { filesLoadedBy, isImported, type LoadedFiles } from './helper-files.ts';
import { importsOf, sourceOf } from './imports.ts';
import { listsFolder, quotedPaths } from './listed-folders.ts';
import { fileOf, type Migration, targetOf } from './migration.ts';
import type { Histories } from './parent-changes.ts';
import { dataFile } from './read-files.ts';
import { isDefinite } from './record.ts';

type Change = Pick<Histories, 'current' | 'ran'> & {
  readonly tree: SourceTree;
  readonly command: Pick<CommandLine, 'path'>;
};

function findStale({ tree, command, current, ran }: Change): Migration[] {
  const known = pairMigrations(current, ran);
  const added = current.filter((one) => !isDefinite(one) && !known.has(one));
  if (added.length === 0) return [];
  const { applied = [], pending = [] } = Object.groupBy(current.filter(isDefinite), (one) =>
    hasRun(known.get(one)) ? 'applied' : 'pending',
  );
  if (applied.length === 0) return [];
  const pathIn = (one: Migration): string => targetOf(tree, fileOf(one));
  const own = new Set(current.filter((one) => !isImported(one)).map(pathIn));
  const loadedBy = (some: readonly Migration[]): LoadedFiles =>
    filesLoadedBy(tree, targetOf(tree, command.path), some, own);
  const [earlier, now] = [loadedBy(applied), loadedBy(pending)];
  const imported = new Set(pending.flatMap((one) => importsOf(tree, targetOf(tree, command.path), pathIn(one))));
  const runsNow = (path: string): boolean =>
    now.all.has(path) &&
    (!earlier.listed.has(path) || imported.has(path) || pending.some((one) => pointsAt(tree, one, path, [...now.all])));
  // A new import by name edits the importing file, which has its own warning.
  const isLoaded = (path: string): boolean => (dataFile.test(path) ? earlier.all : earlier.listed).has(path);
  return added.filter((one) => isLoaded(pathIn(one)) && !runsNow(pathIn(one)));
}

/**
 * Whether the migration itself singles out the file among `others`, or lists its folder by name or by version.
 * Its import of a helper that lists the folder proves nothing, because it may be for another function.
 */
function pointsAt(tree: SourceTree, migration: Migration, path: string, others: readonly string[]): boolean {
  const code = sourceOf(tree, targetOf(tree, fileOf(migration)));
  // Ignore Alembic's `down_revision`, or `sql/r1` would count as read by the revision after r1.
  const names = [...quotedPaths(code.replace(/^down_revision\b.*/m, ''))];
  const isOnly = (target: string, all: readonly string[]): boolean =>
    names.some((name) => [...new Set(all.filter((one) => `/${one}`.endsWith(`/${name}`)))].join() === target);
  const folder = posix.basename(posix.dirname(path));
  const isVersion =
    /\d/.test(folder) && migration.name.startsWith(folder) && /^[._-]/.test(migration.name.slice(folder.length));
  const folders = others.map((one) => posix.dirname(one));
  return isOnly(path, others) || (listsFolder.test(code) && (isVersion || isOnly(posix.dirname(path), folders)));
}

const maxShown = 5;

export function warnOfStaleReader(line: string, change: Change): HistoryFinding | undefined {
  const files = findStale(change).map(pathOf);
  if (files.length === 0) return undefined;
  const names =
    files.slice(0, maxShown).join(', ') + (files.length > maxShown ? ` and ${files.length - maxShown} more` : '');
  const message = `Line ${line} may give a new database another schema, because a migration that has run may read ${names}, which ${files.length > 1 ? 'are' : 'is'} new or newly tracked.`;
  return migrationsChanged('warn', message, 'Make sure that a new migration reads each such file, or has its change.');
}
