/**
 * What a command reads is guessed from text, and a miss would report "unchanged". So a line also records the migrations and
 * SQL near its own, and a change that no line accounts for runs it again.
 */

import { posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../iac/checkout/tree.ts';
import { type HistoryFinding, migrationsChanged } from '../../model/ledger/migration-record.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { sourceOf } from './imports.ts';
import { declaredFiles } from './list.ts';
import { unrelatedFolder } from './listed-folders.ts';
import { code, fileOf, isSql, mayBeApplied, targetOf, unplaced } from './migration.ts';
import { migrationFilesIn, setAside } from './misplaced.ts';
import { newestPaths } from './path-list.ts';
import { schemaDump } from './read-files.ts';
import { isDefinite, type RecordedMigration, shortDigest } from './record.ts';

/** The list shares a ledger item with two records of migrations. */
const [maxFiles, maxFolders] = [500, 100];
const maxShown = 3;
const manifests = ['package.json', 'pyproject.toml', 'go.mod', 'Gemfile'];
const otherPurpose =
  /(?:^|\/)(?:docs?|examples?|vendor|node_modules|dist|build)\/|(?:^|[/._-])(?:seed|fixture|demo|sample)/i;
const mayBeMigration = /(?:migrat[^/]*|versions)\/|(?:^|\/)v?\d[^/]*$/i;
const definition = /^[ \t]*(?:create|alter|drop|grant|revoke|comment on)\s(?!\s*temp)/im;
const [insertion, parameter] = [/^[ \t]*insert\s+into\b/im, /\$\d|\?|%[s(]|[\s(,][:@][a-z]/i];
/** sqlc and its like name an app's queries, and may keep a table's definition beside them. */
const namedQuery = /^-- ?:?name[: ]+\w+(?: +:\w+|[!*<#^$]? *$)/m;

const changesDatabase = (sql: string): boolean =>
  !namedQuery.test(sql) && (definition.test(sql) || (insertion.test(sql) && !parameter.test(sql)));
const isWithin = (folder: string, folders: ReadonlySet<string>): boolean =>
  foldersUp(folder).some((one) => folders.has(one));

/** The migrations beside the line's folders, and its package's SQL that changes a database. That SQL has a `doubt`. */
export function listOutside(tree: SourceTree, line: CommandLine): RecordedMigration[] {
  const root = targetOf(tree, line.path);
  const declared = new Set(declaredFiles(tree, line).map((path) => targetOf(tree, path)));
  const folders = [...new Set([...declared].map((path) => posix.dirname(path)))];
  const packageOf = (folder: string): string =>
    foldersUp(folder).find((one) => manifests.some((name) => tree.folders.get(one)?.has(name))) ?? '.';
  const beside = new Set(folders.map((folder) => posix.dirname(folder)));
  const [near, packages] = [new Set([root, ...beside]), new Set([root, ...folders].map(packageOf))];
  // The line's own path may have any name.
  const isAside = (path: string): boolean => {
    const name = posix.relative(root, path).replace(/^(?:\.\.\/)+/, '');
    return otherPurpose.test(name) || unrelatedFolder.test(name) || setAside.test(`/${name}`) || schemaDump.test(name);
  };
  const candidates = [...tree.files.keys()]
    .filter((path) => isSql(path) || (code.test(path) && mayBeMigration.test(path)))
    .filter((path) => !declared.has(path) && mayBeApplied(tree, path) && !isAside(path));
  const byFolder = [...Map.groupBy(candidates.sort(), (path) => posix.dirname(path))];
  const found = byFolder
    .filter(([folder]) => isWithin(folder, near) && packages.has(packageOf(folder)))
    .flatMap(([folder, paths]) => {
      const migrations = new Set(migrationFilesIn(tree, folder));
      // Further away, they are another service's.
      if (migrations.size > 0 && /migrat/i.test(folder) && !isWithin(folder, beside)) return [];
      return paths.flatMap((path): RecordedMigration | [] => {
        if (migrations.has(path)) return unplaced(tree, path);
        return isSql(path) && changesDatabase(sourceOf(tree, path))
          ? { ...unplaced(tree, path), doubt: 'unclear' }
          : [];
      });
    });
  const byPlace = [...Map.groupBy(found, ({ folder }) => folder).values()];
  return byPlace.slice(-maxFolders).flat().slice(-maxFiles);
}

export interface OutsideChange {
  readonly is: 'added' | 'edited' | 'removed';
  readonly folder: string;
  /** Only the folder, if the record no longer has a removed file's name. */
  readonly path: string;
  readonly isMigration: boolean;
}

/** @param own the line's migrations. A file that has joined them, or has only moved, was not removed. */
export function findOutsideChanges(
  tree: SourceTree,
  { now, own }: Readonly<Record<'now' | 'own', readonly RecordedMigration[]>>,
  earlier: readonly RecordedMigration[],
): OutsideChange[] {
  const slotOf = ({ id, folder }: RecordedMigration): string => id + folder;
  const changeOf = (is: OutsideChange['is'], one: RecordedMigration): OutsideChange => ({
    is,
    folder: one.folder,
    path: fileOf({ folder: one.folder, name: one.name ?? '' }),
    isMigration: isDefinite(one),
  });
  const digests = new Map(earlier.map((one) => [slotOf(one), one.digest]));
  const ids = new Set([...now, ...own].map(({ id }) => id));
  const idsIn = (folder: string): string[] => [...(tree.folders.get(folder) ?? [])].map(shortDigest);
  const removed = earlier.filter((one) => isDefinite(one) && !ids.has(one.id) && !idsIn(one.folder).includes(one.id));
  return [
    ...now
      .filter((one) => digests.get(slotOf(one)) !== one.digest)
      .map((one) => changeOf(digests.has(slotOf(one)) ? 'edited' : 'added', one)),
    ...removed.map((one) => changeOf('removed', one)),
  ];
}

const pathsOf = (changes: readonly OutsideChange[]): string =>
  newestPaths(
    changes.map(({ path }) => path),
    maxShown,
  );

export const outsideReason = (changes: readonly OutsideChange[]): string | undefined =>
  changes.length > 0
    ? `${pathsOf(changes)} changed outside \`migrations\` and \`when_changed\`, and the command may not apply that`
    : undefined;

/** @param hasNewMigration then edited SQL is usually that migration's source, as with a declarative schema. */
export function warnOfOutside(
  line: string,
  changes: readonly OutsideChange[],
  hasNewMigration: boolean,
): HistoryFinding | undefined {
  const rewritten = changes.filter(({ is, isMigration }) => is !== 'added' && (isMigration || !hasNewMigration));
  if (rewritten.length === 0) return undefined;
  const message = `Line ${line} may not apply the change to ${pathsOf(rewritten)}, which \`migrations\` and \`when_changed\` leave out.`;
  const hint =
    'If the database needs this change, put it in a new migration. If the command runs such files once, add their folder to `migrations`. If it applies them on every run, add it to `when_changed`.';
  return migrationsChanged('warn', message, hint);
}
