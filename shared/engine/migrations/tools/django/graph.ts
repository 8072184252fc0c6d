/** How Django's migrations name each other. It runs a squash only on a database that has none of the files that it `replaces`. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../../iac/checkout/tree.ts';
import { type Linked, whyCircular, whyForked, whyOrphaned } from '../../model/links.ts';
import { contentOf, fileOf, type Migration, pathOf, removedIn } from '../../model/migration.ts';
import { hasRun, isDefinite, type RecordedMigration, slotOf, slotsOf } from '../../model/record.ts';
import type { HistoryChange, RebuildCase } from '../../model/tool.ts';

/** The `(app, name)` pairs in an attribute of a migration, such as `dependencies`. */
export function migrationsNamed(tree: SourceTree, path: string, attribute: string): string[][] {
  const text = path.endsWith('.py') ? contentOf(tree, path).replace(/#.*/g, '') : '';
  const [list = ''] = new RegExp(String.raw`^[ \t]+${attribute} *= *\[[^\]]*`, 'm').exec(text) ?? [];
  return [...list.matchAll(/["'](\w+)["'],\s*["'](\w+)["']/g)].map((match) => match.slice(1));
}

export const pathEnd = ([app, name]: readonly string[]): string => `/${app}/migrations/${name}.py`;

/** An app is named after its folder, unless its AppConfig has a `label`. @param folder the app's `migrations`. */
export function appLabels(tree: SourceTree, folder: string): string[] {
  const app = posix.dirname(folder);
  const code = ['apps.py', 'app.py', 'config.py', '__init__.py'].map((name) => contentOf(tree, posix.join(app, name)));
  return [posix.basename(app), ...(code.join('\n').match(/(?<=\blabel\b[^=\n]*= *["'])\w+/g) ?? [])];
}

const replacedBy = (tree: SourceTree, squash: Migration): string[] =>
  migrationsNamed(tree, fileOf(squash), 'replaces').map(([, name]) => posix.join(squash.folder, `${name}.py`));

const recordedPath = ({ folder, name = '' }: RecordedMigration): string => posix.join(folder, name);

export function whyGraphIsBroken({ tree, current, own, causes }: RebuildCase): string | undefined {
  const all = current.filter(isDefinite);
  const [within, across] = [linksWithinApps(tree, all), linksAcrossApps(tree, current)];
  const orphan = findDependant(tree, all, removedIn(causes)) ?? findMissingNode(tree, across, own);
  return whyOrphaned(orphan) ?? whyCircular([...within, ...across]) ?? whyForked(within, own);
}

/** A migration that depends on one of `removed`, for which no squash stands in. */
function findDependant(
  tree: SourceTree,
  all: readonly Migration[],
  removed: readonly RecordedMigration[],
): Migration | undefined {
  const replaced = new Set(all.flatMap((file) => replacedBy(tree, file)));
  const gone = removed.map(recordedPath).filter((path) => !replaced.has(path));
  const isGone = (named: string[]): boolean => gone.some((path) => `/${path}`.endsWith(pathEnd(named)));
  return all.find((file) => migrationsNamed(tree, fileOf(file), 'dependencies').some(isGone));
}

/** The order over all of the line's apps. An id is `app/name`. */
function linksAcrossApps(tree: SourceTree, all: readonly Migration[]): Linked[] {
  const named = (file: Migration, attribute: string): string[] =>
    migrationsNamed(tree, fileOf(file), attribute).map((parts) => parts.join('/'));
  const files = all.filter(({ folder, name }) => name.endsWith('.py') && posix.basename(folder) === 'migrations');
  const nodes = [...Map.groupBy(files, ({ folder }) => folder)].flatMap(([folder, own]) => {
    // With a label, the folder's name may be an installed package's, such as `auth`.
    const app = appLabels(tree, folder).at(-1);
    return own.map((file) => ({ file, id: `${app}/${posix.basename(file.name, '.py')}` }));
  });
  const replaced = new Set(files.flatMap((file) => named(file, 'replaces')));
  const edges = nodes.flatMap(({ file, id }) => named(file, 'run_before').map((later) => ({ earlier: id, later })));
  return nodes
    .filter(({ id }) => !replaced.has(id))
    .map(({ file, id }) => {
      const ids = [id, ...named(file, 'replaces')];
      const before = edges.flatMap(({ earlier, later }) =>
        ids.includes(later) && !ids.includes(earlier) ? earlier : [],
      );
      return { file, ids, parents: [...named(file, 'dependencies'), ...before] };
    });
}

/** One of `own` that names a migration which one of the line's apps lacks. */
function findMissingNode(tree: SourceTree, links: readonly Linked[], own: readonly Migration[]): Migration | undefined {
  const ids = new Set(links.flatMap((link) => link.ids));
  const apps = new Set([...ids].map((id) => posix.dirname(id)));
  const isMissing = ([app = '', name = '']: string[]): boolean =>
    apps.has(app) && !ids.has(`${app}/${name}`) && !['__first__', '__latest__'].includes(name);
  return own.find((file) =>
    ['dependencies', 'run_before'].some((list) => migrationsNamed(tree, fileOf(file), list).some(isMissing)),
  );
}

/** Only dependencies within an app decide which of its migrations is the last. */
function linksWithinApps(tree: SourceTree, all: readonly Migration[]): Linked[] {
  const replaced = new Set(all.flatMap((file) => replacedBy(tree, file)));
  return all
    .filter((file) => !replaced.has(fileOf(file)))
    .map((file) => ({
      file,
      ids: [fileOf(file), ...replacedBy(tree, file)],
      parents: migrationsNamed(tree, fileOf(file), 'dependencies')
        .filter(([app]) => `/${file.folder}`.endsWith(`/${app}/migrations`))
        .map(([, name]) => posix.join(file.folder, `${name}.py`)),
    }));
}

/** The squashes that are marked as applied without running, because `applied` has a file that they replace. */
export function recordedSquashes(
  tree: SourceTree,
  all: readonly Migration[],
  applied: ReadonlySet<Migration>,
): Migration[] {
  const paths = new Set([...applied].map(fileOf));
  return all.filter((file) => !applied.has(file) && replacedBy(tree, file).some((path) => paths.has(path)));
}

/** The removed files whose squash the database has, or only records. Removing them completes a squash. */
export function squashedFiles({ tree, current, ran, known }: HistoryChange): RecordedMigration[] {
  const kept = new Set(known.values());
  const removed = ran.filter(
    (file) => !kept.has(file) && isDefinite(file) && !file.isInherited && file.name?.endsWith('.py'),
  );
  if (removed.length === 0) return [];
  const byKnownSquash = [...known].flatMap(([now, before]) => {
    const replaced = now.digest === before.digest ? replacedBy(tree, now) : [];
    // The same commit usually drops `replaces`, but the default name still has the range.
    const [, first, last] = (before.caveat === 'unclear' && /^(\d+)\w*_squashed_(\d+)/.exec(now.name)) || [];
    const isInRange = (number: number): boolean => number >= Number(first) && number <= Number(last);
    return removed
      .filter(({ folder }) => folder === now.folder)
      .filter((file) => replaced.includes(recordedPath(file)) || isInRange(Number.parseInt(file.name ?? '', 10)));
  });
  const applied = new Set(ran.filter((file) => hasRun(file) && !file.isUncertain).map(slotOf));
  // A new squash is only recorded if the database has all of its files.
  const byNewSquash = current
    .filter((file) => !known.has(file))
    .map((file) => replacedBy(tree, file))
    .filter((paths) => paths.every((path) => slotsOf(path).some((slot) => applied.has(slot))))
    .flat();
  return [...byKnownSquash, ...removed.filter((file) => byNewSquash.includes(recordedPath(file)))];
}

/** Why a squash would leave a new copy of the parent without some of the preview's migrations or edits. */
export function whySquashHides({ tree, current, known, causes, ofParent }: RebuildCase): string | undefined {
  const edited = new Set(causes.flatMap(({ is, now }) => (is === 'edited' ? fileOf(now) : [])));
  const inherited = new Set(ofParent.map(fileOf));
  for (const squash of current.filter((file) => !inherited.has(fileOf(file)))) {
    const replaced = replacedBy(tree, squash);
    const own = replaced.filter((path) => !inherited.has(path));
    const wouldRun = own.length === replaced.length;
    if (!wouldRun && own.some((path) => !tree.files.has(path)))
      return `the parent has a part of ${pathOf(squash)}, so Django needs the other files that it replaces`;
    const isEditedToo = (known.get(squash) ?? squash).digest !== squash.digest;
    if (wouldRun && !isEditedToo && own.some((path) => edited.has(path)))
      return `Django would run ${pathOf(squash)} instead, which may lack the edit`;
  }
  return undefined;
}
