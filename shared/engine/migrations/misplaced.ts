/** Finds migrations that either the line or its tool would overlook, because of where they are. */

import { posix } from 'node:path';
import { matchPaths, type SourceTree } from '../../iac/checkout/tree.ts';
import { listMigrations, oftenIgnored, railsClass } from './list.ts';
import { contentOf, fileOf, isDjangoMigration, isSql, type Migration } from './migration.ts';
import { schemaDump } from './read-files.ts';
import { isDefinite } from './record.ts';
import { downMarker, hasStatement, upMarker } from './sections.ts';

/** A migration in the same folder as declared ones, which a pattern such as `db/*.js` leaves out. */
export function findUnwatchedSibling(tree: SourceTree, files: readonly string[]): string | undefined {
  const declared = new Set(files);
  const folders = new Set(files.map((path) => posix.dirname(path)));
  const others = [...tree.files.keys()].filter((path) => !declared.has(path) && folders.has(posix.dirname(path)));
  if (others.length === 0) return undefined;
  return listMigrations(tree, [...files, ...others])
    .filter(isDefinite)
    .map(fileOf)
    .findLast((path) => !declared.has(path));
}

export const setAside: RegExp =
  /\/[_.]*(?:seed|fixture|test|archive|old|backup|draft|manual|down|rollback|undo)[sd]?_*(?:\/|$)/i;
const versionOf = ({ name }: Migration): string => /^\d+/.exec(name)?.[0] ?? '';
const formOf = (one: Migration): string => `${versionOf(one).length}${posix.extname(one.name)}`;

/** The migrations directly in a folder. Nothing vouches for that folder, so a name such as `404.js` is not enough. */
export function migrationFilesIn(tree: SourceTree, folder: string): string[] {
  if (setAside.test(`/${folder}`)) return [];
  const paths = ['*', '*/migration.sql', '*/up.sql'].flatMap((pattern) => matchPaths(tree, folder, pattern));
  const files = paths.filter((path) => tree.files.has(path));
  return listMigrations(tree, files)
    .filter(isDefinite)
    .map(fileOf)
    .filter(
      (path) => /migrat|\.sql$/i.test(path) || /\bup ?[(:=,]|down_revision|Migration/.test(contentOf(tree, path)),
    );
}

/** A file in a subfolder whose name continues the numbering of the migrations above it. */
export function findNested(current: readonly Migration[]): Migration | undefined {
  const numbered = current.filter((one) => versionOf(one) !== '');
  const ordered = numbered.filter((one) => isDefinite(one) && one.position !== '');
  const series = [...Map.groupBy(ordered, ({ folder }) => folder)].map(([folder, own]) => ({
    folder,
    forms: new Set(own.map(formOf)),
    versions: own.map(versionOf),
  }));
  return numbered
    .filter((one) => !isDefinite(one))
    .findLast((one) =>
      series.some(({ folder, forms, versions }) => {
        const isBelow = one.folder.startsWith(`${folder}/`) && !setAside.test(one.folder.slice(folder.length));
        const version = versionOf(one);
        return isBelow && forms.has(formOf(one)) && version > (versions[0] ?? '') && !versions.includes(version);
      }),
    );
}

/** A file that is numbered like the migrations beside it, but whose extension is missing or mistyped. */
export function findMisnamed(tree: SourceTree, current: readonly Migration[]): Migration | undefined {
  const definite = current.filter(isDefinite);
  const isMistyped = (one: Migration): boolean =>
    !one.name.includes('.') || (/^[^.]+\.\w+$/.test(one.name) && upMarker.test(contentOf(tree, fileOf(one))));
  return current
    .filter((one) => !isDefinite(one) && versionOf(one) !== '' && !one.name.endsWith('.sql') && isMistyped(one))
    .findLast((one) => {
      const beside = definite.filter(({ folder }) => folder === one.folder);
      return beside.length > 0 && !beside.map(versionOf).includes(versionOf(one));
    });
}

/** Those of `files` beside migrations that would change the database, but that their tool does not take for one. */
export function findUnnumbered(
  tree: SourceTree,
  current: readonly Migration[],
  files: readonly Migration[],
): Migration[] {
  // Each of Prisma's migrations has a folder of its own.
  const folders = new Set(current.filter(isDefinite).flatMap((one) => [one.folder, posix.dirname(fileOf(one))]));
  return files.filter((one) => {
    if (isDefinite(one) || !folders.has(one.folder) || oftenIgnored.test(one.name)) return false;
    const text = contentOf(tree, fileOf(one));
    return isSql(one.name) ? hasStatement(text) && !schemaDump.test(one.name) : railsClass.test(text);
  });
}

/** All of its statements are below the down marker, where a generated template ends. */
export function hasOnlyDownSection(tree: SourceTree, one: Migration): boolean {
  if (!isDefinite(one) || !one.name.endsWith('.sql')) return false;
  const [up = '', down = '', ...more] = contentOf(tree, fileOf(one)).split(downMarker);
  return more.length === 0 && upMarker.test(up) && !upMarker.test(down) && !hasStatement(up) && hasStatement(down);
}

/** Django treats an app whose `migrations` is no regular package as one without migrations. */
export const lacksPackage = (tree: SourceTree, one: Migration): boolean =>
  isDefinite(one) && !tree.files.has(posix.join(one.folder, '__init__.py')) && isDjangoMigration(tree, one);
