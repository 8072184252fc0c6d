/** How Django's migrations name each other. */
import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import type { Linked } from './heads.ts';
import { djangoReferences } from './list.ts';
import { fileOf, type Migration } from './migration.ts';
import type { RecordedMigration } from './record.ts';
import { appLabels } from './tables.ts';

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

/** Django's order over all of the line's apps. An id is `app/name`. */
export function linksAcrossApps(tree: SourceTree, all: readonly Migration[]): Linked[] {
  const named = (file: Migration, attribute: string): string[] =>
    djangoReferences(tree, fileOf(file), attribute).map((parts) => parts.join('/'));
  const files = all.filter(({ folder, name }) => name.endsWith('.py') && posix.basename(folder) === 'migrations');
  const nodes = [...Map.groupBy(files, ({ folder }) => folder)].flatMap(([folder, own]) => {
    // With a label, the folder's name may be an installed package's, such as `auth`.
    const app = appLabels(tree, posix.dirname(folder)).at(-1);
    return own.map((file) => ({ file, id: `${app}/${posix.basename(file.name, '.py')}` }));
  });
  const replaced = new Set(files.flatMap((file) => named(file, 'replaces')));
  const earlier = nodes.flatMap(({ file, id }) => named(file, 'run_before').map((later) => ({ id, later })));
  return nodes
    .filter(({ id }) => !replaced.has(id))
    .map(({ file, id }) => {
      const ids = [id, ...named(file, 'replaces')];
      const before = earlier.flatMap((one) => (ids.includes(one.later) && !ids.includes(one.id) ? one.id : []));
      return { file, ids, parents: [...named(file, 'dependencies'), ...before] };
    });
}

/** One of `own` that names a migration which one of the line's apps lacks. */
export function findMissingNode(
  tree: SourceTree,
  links: readonly Linked[],
  own: readonly Migration[],
): Migration | undefined {
  const ids = new Set(links.flatMap((one) => one.ids));
  const apps = new Set([...ids].map((id) => posix.dirname(id)));
  const isMissing = ([app = '', name = '']: string[]): boolean =>
    apps.has(app) && !ids.has(`${app}/${name}`) && !['__first__', '__latest__'].includes(name);
  return own.find((one) =>
    ['dependencies', 'run_before'].some((list) => djangoReferences(tree, fileOf(one), list).some(isMissing)),
  );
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
