/** Finds migrations that have run, and that would load other files on a new database. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { fileOf, type Migration, targetOf } from '../model/migration.ts';
import { hasRun, isDefinite, isImported } from '../model/record.ts';
import { quotedPaths, sourceOf } from '../model/source-text.ts';
import type { HistoryChange } from '../model/tool.ts';
import { fromTools } from '../tools/registry.ts';
import { filesLoadedBy, type LoadedFiles } from './helper-files.ts';
import { importsOf } from './imports.ts';
import { listsFolder } from './listed-folders.ts';
import { dataFile } from './read-files.ts';

export function findStale({ tree, current, known }: HistoryChange, root: string): Migration[] {
  const added = current.filter((file) => !isDefinite(file) && !known.has(file));
  if (added.length === 0) return [];
  const { applied = [], pending = [] } = Object.groupBy(current.filter(isDefinite), (file) =>
    hasRun(known.get(file)) ? 'applied' : 'pending',
  );
  if (applied.length === 0) return [];
  const pathIn = (file: Migration): string => targetOf(tree, fileOf(file));
  const own = new Set(current.filter((file) => !isImported(file)).map(pathIn));
  const loadedBy = (migrations: readonly Migration[]): LoadedFiles => filesLoadedBy({ tree, root, migrations }, own);
  const [earlier, now] = [loadedBy(applied), loadedBy(pending)];
  const imported = new Set(pending.flatMap((file) => importsOf(tree, root, pathIn(file))));
  const runsNow = (path: string): boolean =>
    now.all.has(path) &&
    (!earlier.listed.has(path) ||
      imported.has(path) ||
      pending.some((file) => pointsAt(tree, file, path, [...now.all])));
  // A new import by name edits the importing file, which has its own warning.
  const isLoaded = (path: string): boolean => (dataFile.test(path) ? earlier.all : earlier.listed).has(path);
  return added.filter((file) => isLoaded(pathIn(file)) && !runsNow(pathIn(file)));
}

/**
 * Whether the migration itself singles out the file among `others`, or lists its folder by name or by version.
 * Its import of a helper that lists the folder proves nothing, because it may be for another function.
 */
function pointsAt(tree: SourceTree, migration: Migration, path: string, others: readonly string[]): boolean {
  const code = sourceOf(tree, targetOf(tree, fileOf(migration)));
  // Otherwise `sql/r1` would count as read by the revision that follows r1.
  const predecessors = fromTools(({ inputs }) => inputs?.predecessors);
  const names = [...quotedPaths(predecessors.reduce((text, form) => text.replace(form, ''), code))];
  const isOnly = (target: string, all: readonly string[]): boolean =>
    names.some((name) => [...new Set(all.filter((file) => `/${file}`.endsWith(`/${name}`)))].join() === target);
  const folder = posix.basename(posix.dirname(path));
  const isVersion =
    /\d/.test(folder) && migration.name.startsWith(folder) && /^[._-]/.test(migration.name.slice(folder.length));
  const folders = others.map((file) => posix.dirname(file));
  return isOnly(path, others) || (listsFolder.test(code) && (isVersion || isOnly(posix.dirname(path), folders)));
}
