/** Lists the files that migrations read or import. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { MigrationsIn } from '../model/input-rules.ts';
import { codeFile, contentOf, fileOf, type Migration, mayBeApplied, targetOf } from '../model/migration.ts';
import { hasRun, isDefinite, isImported } from '../model/record.ts';
import { quotedPaths, sourceOf } from '../model/source-text.ts';
import type { HistoryChange } from '../model/tool.ts';
import { fromTools } from '../tools/registry.ts';
import { computedImportsOf } from './computed-imports.ts';
import { importsOf } from './imports.ts';
import { dataFile, dataFilesIn, filesNamedTogether, filesReadBy, listsFolder, withoutLabels } from './read-files.ts';
import { filesStartedBy, isCode } from './references.ts';

const maxImported = 500;

/** Reads `paths` and their imports, breadth first. Paths in `own` do not count towards `maxImported`. */
function sourcesOf(
  tree: SourceTree,
  root: string,
  paths: readonly string[],
  own: ReadonlySet<string>,
): Map<string, string> {
  const reached = new Set(paths);
  const modules = new Set<string>();
  for (const path of reached) {
    if (modules.size > maxImported && !own.has(path)) continue;
    for (const next of importsOf(tree, root, path)) {
      reached.add(next);
      if (!own.has(next) && !dataFile.test(next)) modules.add(next);
    }
  }
  return new Map([...reached].map((path) => [path, codeOf(tree, path)]));
}

const codeOf = (tree: SourceTree, path: string): string =>
  codeFile.test(path) || isCode(path) ? contentOf(tree, path) : '';

/** Adds what `sources` start or import by a computed name. Returns those files that they may find by listing a folder. */
function addIndirect(
  tree: SourceTree,
  root: string,
  sources: Map<string, string>,
  own: ReadonlySet<string>,
): Set<string> {
  const [listed, limit] = [new Set<string>(), sources.size + maxImported];
  const loaded = [...sources.keys()];
  for (const [path, text] of sources) {
    if (sources.size > limit && !own.has(path)) continue;
    const [started, computed] = [filesStartedBy(tree, root, path), computedImportsOf(tree, root, path, loaded)];
    for (const file of [...started, ...(listsFolder.test(text) ? computed : [])]) listed.add(file);
    const added = [...started, ...computed].filter((file) => !sources.has(file) && mayBeApplied(tree, file));
    for (const [file, itsText] of sourcesOf(tree, root, added, own)) {
      sources.set(file, itsText);
      loaded.push(file);
    }
  }
  return listed;
}

interface LoadedFiles {
  /** The migrations themselves, and the code and data that they load. */
  readonly all: ReadonlySet<string>;
  /** The files that they may find by listing a folder. */
  readonly listed: ReadonlySet<string>;
}

export function filesLoadedBy({ tree, root, migrations }: MigrationsIn, own: ReadonlySet<string>): LoadedFiles {
  const start = migrations.map((file) => targetOf(tree, fileOf(file)));
  const [data, sources] = [dataFilesIn(tree), sourcesOf(tree, root, start, own)];
  const listed = addIndirect(tree, root, sources, own);
  const around = quotedPaths([...sources.values()].map(withoutLabels).join('\n'));
  for (const [path, text] of sources) {
    const lists = listsFolder.test(text);
    for (const next of filesReadBy(path, text, data, around)) {
      if (!sources.has(next)) sources.set(next, codeOf(tree, next));
      if (lists) listed.add(next);
    }
  }
  return { all: new Set([...sources.keys(), ...filesNamedTogether(sources, data)]), listed };
}

/** The code that a tool runs after its migrations, and what that imports or starts. Further imports would lead to the whole app. */
export function filesOfHooks(line: MigrationsIn): string[] {
  const { tree, root } = line;
  const hooks = fromTools(({ inputs }) => inputs?.hooks?.(line));
  const imported = hooks.flatMap((path) => [path, ...importsOf(tree, root, path)]);
  return [...new Set(imported)].flatMap((path) => [
    path,
    ...computedImportsOf(tree, root, path, hooks),
    ...filesStartedBy(tree, root, path),
  ]);
}

/** Finds migrations that have run, and that would load other files on a new database. */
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
