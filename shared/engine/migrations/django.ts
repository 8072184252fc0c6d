/** How Django's migrations name each other. */
import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import type { Linked } from './heads.ts';
import { djangoReferences } from './list.ts';
import { fileOf, type Migration } from './migration.ts';
import type { RecordedMigration } from './record.ts';

/** A migration that depends on one of `removed`, for which no squash stands in. */
export function findDependant(
  tree: SourceTree,
  all: readonly Migration[],
  removed: readonly RecordedMigration[],
): Migration | undefined {
  const replaced = new Set(all.flatMap((one) => replacedBy(tree, one)));
  const gone = removed.map(({ folder, name = '' }) => posix.join(folder, name)).filter((path) => !replaced.has(path));
  const isGone = ([app, name]: string[]): boolean =>
    gone.some((path) => `/${path}`.endsWith(`/${app}/migrations/${name}.py`));
  return all.find((one) => djangoReferences(tree, fileOf(one), 'dependencies').some(isGone));
}

/** Only dependencies within an app decide which of its migrations is the last. */
export function djangoLinks(tree: SourceTree, all: readonly Migration[]): Linked[] {
  const replaced = new Set(all.flatMap((one) => replacedBy(tree, one)));
  return all
    .filter((file) => !replaced.has(fileOf(file)))
    .map((file) => ({
      file,
      ids: [fileOf(file), ...replacedBy(tree, file)],
      parents: djangoReferences(tree, fileOf(file), 'dependencies')
        .filter(([app]) => `/${file.folder}`.endsWith(`/${app}/migrations`))
        .map(([, name]) => posix.join(file.folder, `${name}.py`)),
    }));
}

export const replacedBy = (tree: SourceTree, one: Migration): string[] =>
  djangoReferences(tree, fileOf(one), 'replaces').map(([, name]) => posix.join(one.folder, `${name}.py`));
