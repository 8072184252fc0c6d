/** Lists the files that migrations read or import, and the settings that decide what they do. */

import type { SourceTree } from '../../iac/checkout/tree.ts';
import { computedImportsOf } from './computed-imports.ts';
import { importsOf } from './imports.ts';
import { listsFolder, quotedPaths } from './listed-folders.ts';
import {
  code,
  contentOf,
  fileOf,
  isDjangoMigration,
  isSql,
  type Migration,
  mayBeApplied,
  targetOf,
  unplaced,
} from './migration.ts';
import { recordedSeedsOf } from './pushed-files.ts';
import { dataFile, dataFilesIn, filesNamedTogether, filesReadBy, withoutAppLabels } from './read-files.ts';
import { isDefinite, type RecordedMigration, shortDigest, withDoubt } from './record.ts';
import { commandsIn, filesStartedBy, followAll, isCode } from './references.ts';
import { knexfilesIn } from './settings-files.ts';

/** Treats a numbered SQL file as a helper if a script in another folder reads it, unless it has a marker such as `-- +goose Up`. */
export function doubtReadFiles(tree: SourceTree, all: readonly Migration[]): Migration[] {
  const { sql = [], scripts = [] } = Object.groupBy(all.filter(isDefinite), ({ name }) =>
    isSql(name) ? 'sql' : 'scripts',
  );
  const folders = new Set(scripts.map(({ folder }) => folder));
  const plain = sql.filter((one) => !one.knownBy && !folders.has(one.folder)).map(fileOf);
  const readers = plain.length > 0 ? scripts.map(fileOf) : [];
  const read = new Set(readers.flatMap((path) => filesReadBy(path, contentOf(tree, path), plain)));
  return withDoubt(all, new Set(sql.filter((one) => read.has(fileOf(one)))));
}

/** No real folder or file has this prefix, so an imported file is never taken for a migration of the same name. */
const importedPrefix = './';
const maxImported = 500;

export const isImported = ({ folder }: Pick<RecordedMigration, 'folder'>): boolean => folder === importedPrefix;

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
  code.test(path) || isCode(path) ? contentOf(tree, path) : '';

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
    for (const one of [...started, ...(listsFolder.test(text) ? computed : [])]) listed.add(one);
    const added = [...started, ...computed].filter((one) => !sources.has(one) && mayBeApplied(tree, one));
    for (const [one, itsText] of sourcesOf(tree, root, added, own)) {
      sources.set(one, itsText);
      loaded.push(one);
    }
  }
  return listed;
}

export interface LoadedFiles {
  /** The migrations themselves, and the code and data that they load. */
  readonly all: ReadonlySet<string>;
  /** The files that they may find by listing a folder. */
  readonly listed: ReadonlySet<string>;
}

export function filesLoadedBy(
  tree: SourceTree,
  root: string,
  migrations: readonly Migration[],
  own: ReadonlySet<string>,
): LoadedFiles {
  const start = migrations.map((one) => targetOf(tree, fileOf(one)));
  const [data, sources] = [dataFilesIn(tree), sourcesOf(tree, root, start, own)];
  const listed = addIndirect(tree, root, sources, own);
  const around = quotedPaths([...sources.values()].map(withoutAppLabels).join('\n'));
  for (const [path, text] of sources) {
    const lists = listsFolder.test(text);
    for (const next of filesReadBy(path, text, data, around)) {
      if (!sources.has(next)) sources.set(next, codeOf(tree, next));
      if (lists) listed.add(next);
    }
  }
  return { all: new Set([...sources.keys(), ...filesNamedTogether(sources, data)]), listed };
}

/** The code and data outside `declared` that `migrations` load, nearest first. */
export function listImported(
  tree: SourceTree,
  root: string,
  migrations: readonly Migration[],
  declared: readonly string[],
  run = '',
): Migration[] {
  const own = new Set(declared.map((path) => targetOf(tree, path)));
  const commands = (): string =>
    commandsIn(followAll(tree, [{ is: 'command', folder: root, text: run }], { is: 'scripts' }) ?? []);
  const reached = new Set([
    ...filesLoadedBy(tree, root, migrations, own).all,
    ...routersOf(tree, root, migrations),
    ...folderOrdersOf(tree, root),
    ...recordedSeedsOf(tree, migrations, commands),
  ]);
  const outside = [...reached].filter((path) => !own.has(path));
  return outside.map((path) => {
    const name = `${importedPrefix}${path}`;
    return {
      ...unplaced(tree, path),
      folder: importedPrefix,
      name,
      id: shortDigest(name),
      doubt: 'unclear',
    };
  });
}

/** The files that migrations imported in `ran`, and that were deleted since. A moved file does not count. */
export function deletedImports<M extends RecordedMigration>(
  tree: SourceTree,
  current: readonly Migration[],
  ran: readonly M[],
): M[] {
  const [ids, digests] = [new Set(current.map(({ id }) => id)), new Set(current.map(({ digest }) => digest))];
  const former = ran.filter((one) => isImported(one) && !ids.has(one.id) && !digests.has(one.digest));
  if (former.length === 0) return [];
  const present = new Set([...tree.files.keys()].map((path) => shortDigest(`${importedPrefix}${path}`)));
  return former.filter(({ id }) => !present.has(id));
}

/** Django records a migration even if a database router leaves out its operations. */
const routersOf = (tree: SourceTree, root: string, migrations: readonly Migration[]): string[] =>
  djangoFilesWith(/def allow_migrate\(/, tree, root, migrations);

/** A receiver, or a model's views or triggers that a package's receiver applies. */
const runsWithMigrate = /\b(?:pre|post)_migrate\b|^(?:from|import) (?:django_pgviews|pgtrigger)\b/m;

/** What Django runs with every `migrate`. Further imports would lead to the whole app. */
export function migrateHooksOf(tree: SourceTree, root: string, migrations: readonly Migration[]): string[] {
  const hooks = djangoFilesWith(runsWithMigrate, tree, root, migrations);
  const imported = hooks.flatMap((path) => [path, ...importsOf(tree, root, path)]);
  return [...new Set(imported)].flatMap((path) => [
    path,
    ...computedImportsOf(tree, root, path, hooks),
    ...filesStartedBy(tree, root, path),
  ]);
}

function djangoFilesWith(form: RegExp, tree: SourceTree, root: string, migrations: readonly Migration[]): string[] {
  if (!migrations.some((one) => isDjangoMigration(tree, one))) return [];
  return [...tree.files.keys()]
    .filter((path) => path.endsWith('.py') && (root === '.' || path.startsWith(`${root}/`)))
    .filter((path) => !/(?:^|\/)tests?[/_.]/.test(path) && form.test(contentOf(tree, path)));
}

/** With `sortDirsSeparately`, Knex runs the folders in the order of its settings. */
const folderOrdersOf = (tree: SourceTree, root: string): string[] =>
  knexfilesIn(tree, root).filter((path) => contentOf(tree, path).includes('sortDirsSeparately'));
