/** Tells migrations from the other files in their folders, and puts them in their tool's order. */

import { posix } from 'node:path';
import { expand } from '../../iac/checkout/file-sets.ts';
import { matchAcrossFolders } from '../../iac/checkout/possible-paths.ts';
import { foldersUp, resolvePath, type SourceTree } from '../../iac/checkout/tree.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { importsOf } from './imports.ts';
import { journalPath, readJournal } from './journal.ts';
import { inToolOrder, sortable } from './order.ts';
import { filesMaybeReadBy, filesReadBy, isNamedForUndo } from './read-files.ts';
import { isDefinite, type RecordedMigration, shortDigest } from './record.ts';
import { knownBy } from './renamed.ts';
import { nodePgMigrateName, upSectionOf } from './sections.ts';

export interface Migration extends RecordedMigration {
  readonly name: string;
  /** Sorts as text within a folder. Empty if migrations name their predecessors, as in Django and Alembic. */
  readonly position: string;
  /** What its tool does with it on a database that has run a newer one. Plain SQL does not tell the tool. */
  readonly ifLate: 'runs' | 'skipped' | 'unknown';
  /** Its tool sorts names as text. `position` follows that only for dates, so that a `10` after a `9` deletes no data. */
  readonly sortsAsText?: true;
  /** Django's `run_before`, as the ends of paths. */
  readonly precedes?: readonly string[];
  /** With its down section, as older records have it. */
  readonly wholeDigest?: string;
  /** For an SQL file that runs only as part of other migrations: those migrations. */
  readonly readers?: readonly Migration[];
}

type Declaration = Pick<CommandLine, 'path' | 'migrations'>;
type Place = Pick<Migration, 'folder' | 'name' | 'position' | 'ifLate' | 'precedes'>;

const code = /\.(?:sql|[cm]?[jt]s|py|rb|go|php|exs|java|kt|cs|rs|sh|xml|ya?ml)$/i;
const script = /\.[cm]?[jt]s$/;
const neverApplied = /(?:^|\.)(?:down|undo|rollback)\.\w+$|\.d\.[cm]?ts$|_test\.go$/;
/** Some tools skip these, and others run them. */
const oftenIgnored = /(?:^|\.)(?:test|spec|draft|wip|skip|ignored?|disabled|bak)\.\w+$/;
/** Notes, tools' own records, and Flyway's repeatable and undo files. */
const harmless: readonly RegExp[] = [
  /^(?:\.|readme|__init__\.py$)|\.(?:md|rst|pyc|mako|map|sum|lock)$/i,
  /(?:snapshot\.json|^_journal\.json|^migration_lock\.toml|^max_migration\.txt|^schema\.(?:rb|prisma))$/,
  /^(?:R|U[\d._]+)__/,
];
const versionPrefix = /^(?:v|m|migration|version)?[-_]?(\d+(?:[._-]\d+)*)/i;

/** The files in the line's `migrations`. A link to a file keeps its own name, which is the one that the tool sees. */
export function declaredFiles(tree: SourceTree, { path, migrations = [] }: Declaration): string[] {
  const root = targetOf(tree, path);
  const matches = migrations.flatMap((pattern) => matchAcrossFolders(tree, root, pattern));
  const inside = matches
    .flatMap((one) => expand(tree, one))
    .flatMap((one) => [...(tree.folders.get(one) ?? [])].map((name) => posix.join(one, name)));
  return [...new Set([...matches, ...inside])].flatMap((one) => {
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

export const targetOf = (tree: SourceTree, path: string): string => resolvePath(tree, '.', path) ?? path;

/** A file without which the list would be wrong, such as a journal with conflict markers. */
export const findUnreadable = (tree: SourceTree, paths: readonly string[]): string | undefined =>
  paths.find((path) =>
    tree.gaps.has(path)
      ? code.test(path) || tree.gaps.get(path)?.folder
      : path.endsWith(journalPath) && !readJournal(tree, path),
  );

/** The SQL files beside a Drizzle journal that it does not list. */
export function findUnlisted(tree: SourceTree, paths: readonly string[]): string[] {
  const sql = paths.filter((path) => /\.sql$/i.test(path) && mayBeApplied(tree, path));
  return [...Map.groupBy(sql, (path) => posix.dirname(path))].flatMap(([folder, own]) => {
    const times = readJournal(tree, posix.join(folder, journalPath));
    return times ? own.filter((path) => !times.has(posix.basename(path))) : [];
  });
}

/** JSON, YAML and XML in other folders are usually settings. */
const sqlOrData = /\.(?:sql|[ct]sv)$|(?:^|\/)(?:fixtures|data|seeds?)\/.*\.(?:jsonl?|ya?ml|xml)$/i;

/** The SQL and data files outside `paths` that a migration among them names. */
export function findReadOutside(tree: SourceTree, paths: readonly string[]): string[] {
  const declared = new Set(paths.flatMap((path) => [path, targetOf(tree, path)]));
  const candidates = [...tree.files.keys()].filter((path) => sqlOrData.test(path) && mayBeApplied(tree, path));
  if (candidates.every((path) => declared.has(path))) return [];
  const readers = listMigrations(tree, paths).filter(isDefinite).map(fileOf);
  const read = new Set(readers.flatMap((path) => filesReadBy(path, contentOf(tree, path), candidates)));
  return [...read].filter((path) => !declared.has(path));
}

const mayBeApplied = (tree: SourceTree, path: string): boolean =>
  !neverApplied.test(posix.basename(path)) && !isDownOfPair(tree, path);

/** The migrations among `paths`, oldest first. Files that may be part of one come first, and have a `doubt`. */
export function listMigrations(tree: SourceTree, paths: Iterable<string>, line?: Declaration): Migration[] {
  const all = [...paths].filter((path) => mayBeApplied(tree, path));
  const candidates = all.filter((path) => code.test(path) && !oftenIgnored.test(posix.basename(path)));
  const named = [...Map.groupBy(candidates, (path) => posix.dirname(path))].flatMap(([folder, files]) =>
    inToolOrder(withoutCompanions(tree, listFolder(tree, folder, files)), (one) => isKnexScript(tree, one)),
  );
  const placed = doubtOutlying(named, new Set(line && namedFolders(tree, line)));
  const read = listReadFiles(tree, placed.filter(isDefinite), candidates);
  const known = new Map([...placed, ...read].map((one) => [fileOf(one), one]));
  const unclear = all
    .filter((path) => !known.has(path) && mayHaveRun(tree, path))
    .map((path): Migration => ({ ...unplaced(tree, path), doubt: 'unclear' }));
  const imported = line ? listImported(tree, targetOf(tree, line.path), placed.filter(isDefinite), all) : [];
  return [...known.values(), ...unclear, ...imported].sort((a, b) =>
    `${a.position} ${a.name}` < `${b.position} ${b.name}` ? -1 : 1,
  );
}

export const fileOf = ({ folder, name }: Place): string => posix.join(folder, name);

/**
 * Most tools ignore a folder below their migrations, such as `archive`, or beside them, such as `seeds`.
 * Flyway does not, and a journal or a declaration leaves no doubt.
 */
function doubtOutlying(named: readonly Migration[], declared: ReadonlySet<string>): Migration[] {
  const folders = new Set(named.map(({ folder }) => folder));
  const isUsual = (folder: string): boolean => /migrat|^(?:committed|versions|up)$/i.test(posix.basename(folder));
  const parents = new Set([...folders].filter(isUsual).map((folder) => posix.dirname(folder)));
  return named.map((one) => {
    if (declared.has(one.folder)) return one;
    const isBeside = !isUsual(one.folder) && parents.has(posix.dirname(one.folder));
    const isNested = foldersUp(one.folder).some((above) => above !== one.folder && folders.has(above));
    const runsAnywhere = one.ifLate === 'skipped' || /^V[\d._]+__/.test(one.name);
    return (isNested || isBeside) && !runsAnywhere ? { ...one, position: '', ifLate: 'runs', doubt: 'unclear' } : one;
  });
}

/** Rails, Django, Alembic and TypeORM. */
const migrationClass = /ActiveRecord::Migration|^class Migration\(|^down_revision\b|implements MigrationInterface/m;

/** Leaves out a folder's numbered files that its tool may ignore: SQL beside Knex's scripts, or a script beside SQL. */
function withoutCompanions(tree: SourceTree, own: Migration[]): Migration[] {
  const isSql = ({ name }: Migration): boolean => /\.sql$/i.test(name);
  if (!own.some(isSql)) return own;
  const others = own.filter((one) => !isSql(one));
  const has = (one: Migration, form: RegExp): boolean => form.test(contentOf(tree, fileOf(one)));
  if (others.some((one) => has(one, migrationClass))) return others;
  // node-pg-migrate runs both kinds.
  if (others.some((one) => nodePgMigrateName.test(one.name) || has(one, /\bpgm\b/))) return own;
  if (others.some((one) => exportsUp(tree, fileOf(one)))) return others;
  const isLoose = (one: Migration): boolean => /\.(?:[cm]?[jt]s|sh|py|rb)$/.test(one.name) && !has(one, /\byoyo\b/);
  return own.filter((one) => !isLoose(one));
}

export const isDjangoMigration = (tree: SourceTree, one: Migration): boolean =>
  one.name.endsWith('.py') && /^from django\.db\b/m.test(contentOf(tree, fileOf(one)));

const mayHaveRun = (tree: SourceTree, path: string): boolean =>
  !harmless.some((form) => form.test(posix.basename(path))) &&
  !tree.files.has(posix.join(posix.dirname(path), journalPath));

const unplaced = (tree: SourceTree, path: string): Migration => ({
  folder: posix.dirname(path),
  name: posix.basename(path),
  position: '',
  ifLate: 'runs',
  id: shortDigest(posix.basename(path)),
  digest: digestOf(tree, path),
});

const digestOf = (tree: SourceTree, path: string, time = ''): string =>
  shortDigest(`${time}\n${contentOf(tree, path)}`);

function listReadFiles(tree: SourceTree, migrations: readonly Migration[], paths: readonly string[]): Migration[] {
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
function listImported(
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

/** The file's bytes, read as Latin-1. */
export const bytesOf = (tree: SourceTree, path: string): string =>
  Buffer.from(tree.files.get(targetOf(tree, path))?.body ?? []).toString('latin1');

/** The bytes without what an editor or `core.autocrlf` adds. */
export const contentOf = (tree: SourceTree, path: string): string =>
  bytesOf(tree, path)
    .replace(/^\xEF\xBB\xBF/, '')
    .replaceAll('\r\n', '\n')
    .trimEnd();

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

/** Without its `up` file, a name such as `3_scale_down.sql` is a migration. */
function isDownOfPair(tree: SourceTree, path: string): boolean {
  const up = path.replace(/(?<=[-_])down(?=\.\w+$)/, 'up');
  return up !== path && tree.files.has(up);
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
