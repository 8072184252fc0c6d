/** Lists the files that migrations read or import, and the settings that decide what they do. */

import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { importsOf } from './imports.ts';
import {
  code,
  contentOf,
  fileOf,
  isDjangoMigration,
  type Migration,
  mayBeApplied,
  targetOf,
  unplaced,
} from './migration.ts';
import { filesMaybeReadBy, filesReadBy, isNamedForUndo } from './read-files.ts';
import { type RecordedMigration, shortDigest } from './record.ts';

export function listReadFiles(
  tree: SourceTree,
  migrations: readonly Migration[],
  paths: readonly string[],
): Migration[] {
  const byPath = new Map(migrations.map((one) => [fileOf(one), one]));
  const others = paths.filter((path) => /\.sql$/i.test(path) && !byPath.has(path) && !isNamedForUndo(path));
  if (others.length === 0) return [];
  const reads = [...byPath].flatMap(([path, reader]) =>
    filesReadBy(path, contentOf(tree, path), others).map((file) => ({ file, reader })),
  );
  return [...Map.groupBy(reads, ({ file }) => file)].map(([file, own]) => ({
    ...unplaced(tree, file),
    readers: own.map(({ reader }) => reader),
  }));
}

/** No real folder or file has this prefix, so an imported file is never taken for a migration of the same name. */
const importedPrefix = './';
const maxImported = 500;
const dataFile = /(?<!\bpackage)\.(?:sql|[ct]sv|jsonl?|ya?ml|xml)$/i;

export const isImported = ({ folder }: Pick<RecordedMigration, 'folder'>): boolean => folder === importedPrefix;

/** The code and data outside `declared` that `migrations` load, nearest first. */
export function listImported(
  tree: SourceTree,
  root: string,
  migrations: readonly Migration[],
  declared: readonly string[],
): Migration[] {
  const data = [...tree.files.keys()].filter((path) => dataFile.test(path) && mayBeApplied(tree, path));
  const own = new Set(declared.map((path) => targetOf(tree, path)));
  const byPath = new Map(migrations.map((one) => [targetOf(tree, fileOf(one)), one]));
  const reached = new Map([...byPath.keys()].map((path): [string, Migration[]] => [path, []]));
  for (const path of reached.keys()) {
    if (reached.size > own.size + maxImported) break;
    const text = code.test(path) ? contentOf(tree, path) : '';
    const read = filesReadBy(path, text, data);
    for (const next of filesMaybeReadBy(text, data)) reached.set(next, reached.get(next) ?? []);
    for (const next of [...importsOf(tree, root, path), ...read]) {
      const reader = /\.sql$/i.test(next) ? byPath.get(path) : undefined;
      reached.set(next, (reached.get(next) ?? []).concat(reader ?? []));
    }
  }
  for (const path of [...routersOf(tree, root, migrations), ...folderOrdersOf(tree, root)]) reached.set(path, []);
  return [...reached]
    .filter(([path]) => !own.has(path))
    .map(([path, readers]) => {
      const name = `${importedPrefix}${path}`;
      return {
        ...unplaced(tree, path),
        folder: importedPrefix,
        name,
        id: shortDigest(name),
        doubt: 'unclear',
        readers,
      };
    });
}

/** Django records a migration even if a database router leaves out its operations. */
function routersOf(tree: SourceTree, root: string, migrations: readonly Migration[]): string[] {
  if (!migrations.some((one) => isDjangoMigration(tree, one))) return [];
  return [...tree.files.keys()]
    .filter((path) => path.endsWith('.py') && (root === '.' || path.startsWith(`${root}/`)))
    .filter((path) => !/(?:^|\/)tests?[/_.]/.test(path) && contentOf(tree, path).includes('def allow_migrate('));
}

export const knexfilesIn = (tree: SourceTree, root: string): string[] =>
  [...tree.files.keys()]
    .filter((path) => root === '.' || path.startsWith(`${root}/`))
    .filter((path) => posix.basename(path).startsWith('knexfile.'));

/** With `sortDirsSeparately`, Knex runs the folders in the order of its settings. */
const folderOrdersOf = (tree: SourceTree, root: string): string[] =>
  knexfilesIn(tree, root).filter((path) => contentOf(tree, path).includes('sortDirsSeparately'));
