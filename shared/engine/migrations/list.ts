/** Tells migrations from the other files in their folders, and puts them in their tool's order. */

import { posix } from 'node:path';
import { expand } from '../../iac/checkout/file-sets.ts';
import { matchAcrossFolders } from '../../iac/checkout/possible-paths.ts';
import { foldersUp, type SourceTree } from '../../iac/checkout/tree.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { doubtReadFiles, listImported } from './helper-files.ts';
import { journalPath, readJournal } from './journal.ts';
import {
  code,
  contentOf,
  digestOf,
  fileOf,
  isSql,
  type Migration,
  mayBeApplied,
  targetOf,
  unplaced,
} from './migration.ts';
import { inToolOrder, sortable } from './order.ts';
import { isDefinite, shortDigest } from './record.ts';
import { knownBy } from './renamed.ts';
import { nodePgMigrateName, upSectionOf } from './sections.ts';
import { unversionedFolders } from './unversioned.ts';

type Declaration = Pick<CommandLine, 'path' | 'migrations'> & Partial<Pick<CommandLine, 'run'>>;
type Place = Pick<Migration, 'folder' | 'name' | 'position' | 'ifLate' | 'precedes'>;

const script = /\.[cm]?[jt]s$/;
/** Some tools skip these, and others run them. */
export const oftenIgnored: RegExp = /(?:^|\.)(?:test|spec|draft|wip|skip|ignored?|disabled|bak)\.\w+$/;
export const railsClass: RegExp = /< *ActiveRecord::Migration\b/;
/** Notes, tools' own records, and Flyway's repeatable and undo files. */
const harmless: readonly RegExp[] = [
  /^(?:\.|readme|__init__\.py$)|\.(?:md|rst|pyc|mako|map|sum|lock)$/i,
  /(?:snapshot\.json|^_journal\.json|^migration_lock\.toml|^max_migration\.txt|^schema\.(?:rb|prisma))$/,
  /^(?:R|U[\d._]+)__/,
];
const versionPrefix = /^(?:v|m|migration|version)?[-_]?(\d+(?:[._-]\d+)*)/i;

/** The files in the line's `migrations`. A link to a file keeps its own name, which is the one that the tool sees. */
export function declaredFiles(tree: SourceTree, { path, run = '', migrations = [] }: Declaration): string[] {
  const root = targetOf(tree, path);
  const matches = migrations.flatMap((pattern) => matchAcrossFolders(tree, root, pattern));
  const inside = matches
    .flatMap((one) => expand(tree, one))
    .flatMap((one) => [...(tree.folders.get(one) ?? [])].map((name) => posix.join(one, name)));
  const all = [...new Set([...matches, ...inside])];
  const unversioned = unversionedFolders(
    tree,
    root,
    run,
    all.map((one) => posix.dirname(one)),
  );
  return all.flatMap((one) => {
    if (unversioned.includes(posix.dirname(one))) return [];
    const target = targetOf(tree, one);
    if (tree.gaps.has(target)) return target;
    return tree.files.has(target) ? one : [];
  });
}

/** What the line's `migrations` name outright. A final wildcard does not vouch for the folders that it matches. */
function namedFolders(tree: SourceTree, { path, migrations = [] }: Declaration): string[] {
  const root = targetOf(tree, path);
  return migrations
    .filter((pattern) => !posix.basename(pattern).includes('*'))
    .flatMap((pattern) => matchAcrossFolders(tree, root, pattern))
    .map((folder) => targetOf(tree, folder));
}

/** A file without which the list would be wrong, such as a journal with conflict markers. */
export const findUnreadable = (tree: SourceTree, paths: readonly string[]): string | undefined =>
  paths.find((path) =>
    tree.gaps.has(path)
      ? code.test(path) || tree.gaps.get(path)?.folder
      : path.endsWith(journalPath) && !readJournal(tree, path),
  );

/** The SQL files beside a Drizzle journal that it does not list. */
export function findUnlisted(tree: SourceTree, paths: readonly string[]): string[] {
  const sql = paths.filter((path) => isSql(path) && mayBeApplied(tree, path));
  return [...Map.groupBy(sql, (path) => posix.dirname(path))].flatMap(([folder, own]) => {
    const times = readJournal(tree, posix.join(folder, journalPath));
    return times ? own.filter((path) => !times.has(posix.basename(path))) : [];
  });
}

/** The migrations among `paths`, oldest first. Files that may be part of one come first, and have a `doubt`. */
export function listMigrations(tree: SourceTree, paths: Iterable<string>, line?: Declaration): Migration[] {
  const all = [...paths].filter((path) => mayBeApplied(tree, path));
  const candidates = all.filter((path) => code.test(path) && !oftenIgnored.test(posix.basename(path)));
  const named = [...Map.groupBy(candidates, (path) => posix.dirname(path))].flatMap(([folder, files]) =>
    inToolOrder(withoutCompanions(tree, listFolder(tree, folder, files)), (one) => isKnexScript(tree, one)),
  );
  const placed = doubtReadFiles(tree, doubtOutlying(tree, named, new Set(line && namedFolders(tree, line))));
  const known = new Map(placed.map((one) => [fileOf(one), one]));
  const unclear = all
    .filter((path) => !known.has(path) && mayHaveRun(tree, path))
    .map((path): Migration => ({ ...unplaced(tree, path), doubt: 'unclear' }));
  const listed = [...known.values(), ...unclear];
  const imported = line
    ? listImported(
        tree,
        targetOf(tree, line.path),
        placed.filter(isDefinite),
        listed.map(fileOf),
        [line.run ?? []].flat().join(' '),
      )
    : [];
  return [...listed, ...imported].sort((a, b) => (`${a.position} ${a.name}` < `${b.position} ${b.name}` ? -1 : 1));
}

/**
 * Most tools ignore a folder below their migrations, such as `archive`, or beside them, such as `seeds`.
 * Flyway does not, Rails reads those below, and a journal or a declaration leaves no doubt.
 */
function doubtOutlying(tree: SourceTree, named: readonly Migration[], declared: ReadonlySet<string>): Migration[] {
  const folders = new Set(named.map(({ folder }) => folder));
  const isUsual = (folder: string): boolean => /migrat|^(?:committed|versions|up)$/i.test(posix.basename(folder));
  const parents = new Set([...folders].filter(isUsual).map((folder) => posix.dirname(folder)));
  return named.map((one) => {
    if (declared.has(one.folder)) return one;
    const isBeside = !isUsual(one.folder) && parents.has(posix.dirname(one.folder));
    const isNested = foldersUp(one.folder).some((above) => above !== one.folder && folders.has(above));
    const runsAnywhere = one.ifLate === 'skipped' || /^V[\d._]+__/.test(one.name);
    const isOutlying = isNested ? !railsClass.test(contentOf(tree, fileOf(one))) : isBeside;
    return isOutlying && !runsAnywhere ? { ...one, position: '', ifLate: 'runs', doubt: 'unclear' } : one;
  });
}

/** Rails, Django, Alembic and TypeORM. */
const migrationClass = /ActiveRecord::Migration|^class Migration\(|^down_revision\b|implements MigrationInterface/m;

/** Leaves out a folder's numbered files that its tool may ignore: SQL beside Knex's scripts, or a script beside SQL. */
function withoutCompanions(tree: SourceTree, own: Migration[]): Migration[] {
  const others = own.filter(({ name }) => !isSql(name));
  if (others.length === own.length) return own;
  const has = (one: Migration, form: RegExp): boolean => form.test(contentOf(tree, fileOf(one)));
  if (others.some((one) => has(one, migrationClass))) return others;
  // node-pg-migrate runs both kinds.
  if (others.some((one) => nodePgMigrateName.test(one.name) || has(one, /\bpgm\b/))) return own;
  if (others.some((one) => exportsUp(tree, fileOf(one)))) return others;
  const isLoose = (one: Migration): boolean => /\.(?:[cm]?[jt]s|sh|py|rb)$/.test(one.name) && !has(one, /\byoyo\b/);
  return own.filter((one) => !isLoose(one));
}

const mayHaveRun = (tree: SourceTree, path: string): boolean =>
  !harmless.some((form) => form.test(posix.basename(path))) &&
  !tree.files.has(posix.join(posix.dirname(path), journalPath));

function listFolder(tree: SourceTree, folder: string, paths: readonly string[]): Migration[] {
  const times = readJournal(tree, posix.join(folder, journalPath));
  return paths.flatMap((path) => {
    const place = times?.size ? placeInJournal(times, path) : placeByName(tree, path);
    if (!place) return [];
    // Drizzle knows a migration by its time, so a new time makes it another one.
    const digest = digestOf(tree, path, times?.size ? place.position : '');
    const whole: Migration = {
      ...place,
      id: shortDigest(place.name),
      digest,
      knownBy: times?.size ? 'time' : knownBy(path, contentOf(tree, path)),
    };
    const up = place.ifLate === 'unknown' ? upSectionOf(place.name, contentOf(tree, path)) : undefined;
    return up === undefined ? whole : { ...whole, digest: shortDigest(`\n${up}`), wholeDigest: digest };
  });
}

/** Drizzle runs only what is newer than the newest that has run: https://github.com/drizzle-team/drizzle-orm/issues/5769 */
function placeInJournal(times: ReadonlyMap<string, number>, path: string): Place | undefined {
  const [folder, name] = [posix.dirname(path), posix.basename(path)];
  const time = times.get(name);
  return time === undefined ? undefined : { folder, name, position: sortable(String(time)), ifLate: 'skipped' };
}

function placeByName(tree: SourceTree, path: string): Place | undefined {
  const [folder, name] = [posix.dirname(path), posix.basename(path)];
  if (name.endsWith('.py'))
    return isPythonMigration(tree, path)
      ? { folder, name, position: '', ifLate: 'runs', precedes: runBefore(tree, path) }
      : undefined;
  if (/^(?:migration|up)\.\w+$/.test(name))
    return numbered({ folder: posix.dirname(folder), name: `${posix.basename(folder)}/${name}`, ifLate: 'runs' });
  if (!versionPrefix.test(name) && exportsUp(tree, path)) return { folder, name, position: '', ifLate: 'runs' };
  return numbered({ folder, name, ifLate: /\.(?:sql|go)$/i.test(name) ? 'unknown' : 'runs' });
}

const upExports: readonly RegExp[] = [
  /^(?:(?:module\.)?exports\.|export (?:const|(?:async )?function) )up\b/m,
  /^(?:module\.exports ?=|export(?: default)?) ?\{(?:[\s\S]*?[,\n])?[ \t]*(?:async )?up\s*[(:,}]/m,
];

/** Knex runs a script whatever its name. */
const exportsUp = (tree: SourceTree, path: string): boolean =>
  script.test(path) && upExports.some((form) => form.test(contentOf(tree, path)));

/** Also true for Sequelize's scripts. Leaves out node-pg-migrate's, which export `up` too. */
const isKnexScript = (tree: SourceTree, one: Migration): boolean =>
  !nodePgMigrateName.test(one.name) && exportsUp(tree, fileOf(one)) && !/\bpgm\b/.test(contentOf(tree, fileOf(one)));

function numbered(place: Omit<Place, 'position'>): Place | undefined {
  const version = versionPrefix.exec(place.name)?.[1];
  if (version !== undefined) return { ...place, position: `${sortable(version)} ${place.name}` };
  // Prisma accepts any name for a migration's folder.
  return place.name.endsWith('/migration.sql') ? { ...place, position: '' } : undefined;
}

function isPythonMigration(tree: SourceTree, path: string): boolean {
  const name = posix.basename(path);
  // Django ignores these names, but Alembic does not.
  if (/^[_.~]/.test(name))
    return !/^(?:\.#|__init__)/.test(name) && knownBy(path, contentOf(tree, path)) === 'revision';
  return /^(?:\d|[0-9a-f]{6,}_)/.test(name) || /^(?:class Migration\(|down_revision\b)/m.test(contentOf(tree, path));
}

/** Reads the `(app, name)` pairs from an attribute of a Django migration, such as `dependencies`. */
export function djangoReferences(tree: SourceTree, path: string, attribute: string): string[][] {
  const text = path.endsWith('.py') ? contentOf(tree, path).replace(/#.*/g, '') : '';
  const [list = ''] = new RegExp(String.raw`^[ \t]+${attribute} *= *\[[^\]]*`, 'm').exec(text) ?? [];
  return [...list.matchAll(/["'](\w+)["'],\s*["'](\w+)["']/g)].map((match) => match.slice(1));
}

const runBefore = (tree: SourceTree, path: string): string[] =>
  djangoReferences(tree, path, 'run_before').map(([app, name]) => `/${app}/migrations/${name}.py`);
