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
import { filesMaybeReadBy, filesReadBy, filesRunBy } from './read-files.ts';
import { type RecordedMigration, shortDigest } from './record.ts';

/** Running such SQL again may leave an edit out. */
const skipsExisting = /\b(?:if\s+not\s+exists|do\s+nothing)\b/i;

/** The migrations that run each SQL file. Leaves out a file if one of them may not apply it. */
function readersOf(
  tree: SourceTree,
  migrations: readonly Migration[],
  paths: readonly string[],
): Map<string, Migration[]> {
  const sql = paths.filter((path) => /\.sql$/i.test(path));
  const reads = (sql.length > 0 ? migrations : []).flatMap((reader) => {
    const [path, text] = [fileOf(reader), contentOf(tree, fileOf(reader))];
    const named = filesReadBy(path, text, sql);
    const run = named.length > 0 ? filesRunBy(path, text, sql) : [];
    return named.map((file) => ({ file, reader, isRun: run.includes(file) }));
  });
  const certain = [...Map.groupBy(reads, ({ file }) => file)].filter(
    ([file, own]) =>
      own.every(({ isRun }) => isRun) && (own.length === 1 || !skipsExisting.test(contentOf(tree, file))),
  );
  return new Map(certain.map(([file, own]) => [file, own.map(({ reader }) => reader)]));
}

export function listReadFiles(
  tree: SourceTree,
  migrations: readonly Migration[],
  paths: readonly string[],
): Migration[] {
  const own = new Set(migrations.map(fileOf));
  const others = paths.filter((path) => !own.has(path));
  return [...readersOf(tree, migrations, others)].map(([file, readers]) => ({ ...unplaced(tree, file), readers }));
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
  const reached = new Set(migrations.map((one) => targetOf(tree, fileOf(one))));
  for (const path of reached) {
    if (reached.size > own.size + maxImported) break;
    const text = code.test(path) ? contentOf(tree, path) : '';
    for (const next of [
      ...importsOf(tree, root, path),
      ...filesReadBy(path, text, data),
      ...filesMaybeReadBy(text, data),
    ])
      reached.add(next);
  }
  for (const path of [...routersOf(tree, root, migrations), ...folderOrdersOf(tree, root)]) reached.add(path);
  const outside = [...reached].filter((path) => !own.has(path));
  const readers = readersOf(tree, outside.length > 0 ? migrations : [], data);
  return outside.map((path) => {
    const name = `${importedPrefix}${path}`;
    return {
      ...unplaced(tree, path),
      folder: importedPrefix,
      name,
      id: shortDigest(name),
      doubt: 'unclear',
      readers: readers.get(path) ?? [],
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
