/** Tells migrations from the other files in their folders, and puts them in their tool's order. */

import { posix } from 'node:path';
import { matchAcrossFolders } from '../../../iac/checkout/globs.ts';
import { expand, foldersUp, type SourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { calledScripts, readByFile } from '../guesses/index.ts';
import {
  codeFile,
  contentOf,
  digestOf,
  fileOf,
  isSql,
  isTimed,
  type Migration,
  mayBeApplied,
  targetOf,
  textOf,
} from '../model/migration.ts';
import { isDefinite, markUnclear, shortDigest } from '../model/record.ts';
import { filesMatching } from '../model/source-text.ts';
import { type MigrationTool, type Placement, placeByVersion, unplaced } from '../model/tool.ts';
import { anyTool, firstAnswer, fromTools, migrationTools } from '../tools/registry.ts';
import { listImported } from './imported.ts';
import { inToolOrder } from './order.ts';

/** Some tools skip these, and others run them. */
export const oftenIgnored: RegExp = /(?:^|\.)(?:test|spec|draft|wip|skip|ignored?|disabled|bak)\.\w+$/;
const notesAndBuildFiles = /^(?:\.|readme|__init__\.py$)|\.(?:md|rst|pyc|mako|map|sum|lock)$/i;

/** The migrations among `paths`, oldest first. Files that may be part of one come first, and are `unclear`. */
export function listMigrations(tree: SourceTree, paths: Iterable<string>, line?: Declaration): Migration[] {
  const all = [...paths].filter((path) => mayBeApplied(tree, path));
  const candidates = all.filter((path) => codeFile.test(path) && !oftenIgnored.test(posix.basename(path)));
  const named = [...Map.groupBy(candidates, (path) => posix.dirname(path))].flatMap(([folder, files]) =>
    inToolOrder(tree, withoutCompanions(tree, listFolder(tree, folder, files))),
  );
  const placed = markHelperSql(tree, markOutlying(tree, named, new Set(line && outrightFolders(tree, line))));
  const known = new Map(placed.map((file) => [fileOf(file), file]));
  const unclear = all
    .filter((path) => !known.has(path) && mayHaveRun(tree, path))
    .map((path): Migration => ({ ...unplaced(tree, path), caveat: 'unclear' }));
  const listed = [...known.values(), ...unclear];
  const loading = line && { tree, root: targetOf(tree, line.path), migrations: placed.filter(isDefinite) };
  const imported = loading ? listImported(loading, listed.map(fileOf), line.run ?? '') : [];
  return [...listed, ...imported].sort((a, b) => (`${a.position} ${a.name}` < `${b.position} ${b.name}` ? -1 : 1));
}

const listFolder = (tree: SourceTree, folder: string, paths: readonly string[]): Migration[] =>
  firstAnswer(({ files }) => files?.index?.list(tree, folder, paths)) ??
  paths.flatMap((path) => migrationAt(tree, path) ?? []);

function migrationAt(tree: SourceTree, path: string): Migration | undefined {
  const placement = firstAnswer(({ files }) => files?.place?.(tree, path)) ?? placeIfNumbered(path);
  if (!placement) return undefined;
  const [text, digest] = [contentOf(tree, path), digestOf(tree, path)];
  const knownBy = firstAnswer(({ files }) => (files?.marked?.test?.(path, text) ? files.marked.knownBy : undefined));
  const precedes = fromTools(({ order }) => order?.precedes?.(tree, path));
  const whole = { ...placement, id: shortDigest(placement.name), digest, knownBy, precedes };
  const up = placement.ifLate === 'unknown' ? upSectionOf(placement.name, text) : undefined;
  return up === undefined ? whole : { ...whole, digest: shortDigest(`\n${up}`), wholeDigest: digest };
}

/** Python's migrations name their predecessors, so a version in the name means nothing. */
function placeIfNumbered(path: string): Placement | undefined {
  const placement = placeByVersion(path);
  return placement.position === '' || path.endsWith('.py') ? undefined : placement;
}

/** Leaves out a folder's numbered files that its tool may ignore: SQL beside scripts, or a script beside SQL. */
function withoutCompanions(tree: SourceTree, folder: Migration[]): Migration[] {
  const scripts = folder.filter(({ name }) => !isSql(name));
  if (scripts.length === folder.length) return folder;
  const texts = scripts.map((file) => [file.name, textOf(tree, file)] as const);
  if (texts.some(([, text]) => anyTool(({ files }) => files?.definition?.test(text)))) return scripts;
  if (texts.some((script) => anyTool(({ files }) => files?.isScriptAmongSql?.(...script)))) return folder;
  if (texts.some((script) => anyTool(({ files }) => files?.isScript?.(...script)))) return scripts;
  const isHelper = (file: Migration): boolean =>
    /\.(?:[cm]?[jt]s|sh|py|rb)$/.test(file.name) &&
    !anyTool(({ files }) => files?.sqlCompanion?.test(textOf(tree, file)));
  return folder.filter((file) => !isHelper(file));
}

export const runsInSubfolders = (text: string): boolean => anyTool(({ files }) => files?.inSubfolders?.test(text));

/**
 * Most tools ignore a folder below their migrations, such as `archive`, or beside them, such as `seeds`.
 * A folder counts all the same if it has a journal or the line names it.
 */
function markOutlying(tree: SourceTree, named: readonly Migration[], declared: ReadonlySet<string>): Migration[] {
  const folders = new Set(named.map(({ folder }) => folder));
  const isUsual = (folder: string): boolean => /migrat|^(?:committed|versions|up)$/i.test(posix.basename(folder));
  const parents = new Set([...folders].filter(isUsual).map((folder) => posix.dirname(folder)));
  return named.map((file) => {
    if (declared.has(file.folder) || isTimed(file)) return file;
    if (anyTool(({ files }) => files?.runsAnywhere?.test(file.name))) return file;
    const isBeside = !isUsual(file.folder) && parents.has(posix.dirname(file.folder));
    const isNested = foldersUp(file.folder).some((above) => above !== file.folder && folders.has(above));
    const isOutlying = isNested ? !runsInSubfolders(textOf(tree, file)) : isBeside;
    return isOutlying ? { ...file, position: '', ifLate: 'runs', caveat: 'unclear' } : file;
  });
}

/** A numbered SQL file without a tool's marker is only a helper if a script in another folder reads it. */
function markHelperSql(tree: SourceTree, all: readonly Migration[]): Migration[] {
  const { sql = [], scripts = [] } = Object.groupBy(all.filter(isDefinite), ({ name }) =>
    isSql(name) ? 'sql' : 'scripts',
  );
  const folders = new Set(scripts.map(({ folder }) => folder));
  const plain = sql.filter((file) => !file.knownBy && !folders.has(file.folder)).map(fileOf);
  const readers = plain.length > 0 ? scripts.map(fileOf) : [];
  const read = new Set(readers.flatMap((path) => readByFile(tree, path, plain)));
  return markUnclear(all, new Set(sql.filter((file) => read.has(fileOf(file)))));
}

/** A tool with an index runs no file that the index leaves out. */
function mayHaveRun(tree: SourceTree, path: string): boolean {
  const name = posix.basename(path);
  const hasIndex = anyTool(({ files }) => files?.index && tree.files.has(posix.join(path, '..', files.index.path)));
  return !hasIndex && !notesAndBuildFiles.test(name) && !anyTool(({ files }) => files?.ignored?.test(name));
}

export const setAside: RegExp =
  /\/[_.]*(?:seed|fixture|test|archive|old|backup|draft|manual|down|rollback|undo)[sd]?_*(?:\/|$)/i;

/** The migrations directly in a folder that no line declares. There, a name such as `404.js` is not enough. */
export function migrationFilesIn(tree: SourceTree, folder: string): string[] {
  if (setAside.test(`/${folder}`)) return [];
  return listMigrations(tree, filesMatching(tree, folder, ['*', '*/migration.sql', '*/up.sql']))
    .filter(isDefinite)
    .map(fileOf)
    .filter(
      (path) => /migrat|\.sql$/i.test(path) || /\bup ?[(:=,]|down_revision|Migration/.test(contentOf(tree, path)),
    );
}

type Declaration = Pick<CommandLine, 'path' | 'migrations'> & Partial<Pick<CommandLine, 'run'>>;

/** The files in the line's `migrations`. A link to a file keeps its own name, which is the one that the tool sees. */
export function declaredFiles(tree: SourceTree, { path, run = '', migrations = [] }: Declaration): string[] {
  const root = targetOf(tree, path);
  const matches = migrations.flatMap((pattern) => matchAcrossFolders(tree, root, pattern));
  const inside = matches
    .flatMap((match) => expand(tree, match))
    .flatMap((folder) => [...(tree.folders.get(folder) ?? [])].map((name) => posix.join(folder, name)));
  const all = [...new Set([...matches, ...inside])];
  const folders = all.map((file) => posix.dirname(file));
  const unversioned = unversionedFolders(tree, root, run, folders);
  return all.flatMap((file) => {
    if (unversioned.includes(posix.dirname(file))) return [];
    const target = targetOf(tree, file);
    if (tree.gaps.has(target)) return target;
    return tree.files.has(target) ? file : [];
  });
}

/** Those of `folders` that every run applies in full, so that their files have no history. */
export function unversionedFolders(
  tree: SourceTree,
  root: string,
  run: CommandLine['run'],
  folders: readonly string[],
): string[] {
  const commands = calledScripts(tree, { path: root, run });
  return fromTools(({ inputs }) => inputs?.unversioned?.(tree, commands, folders));
}

/** What the line's `migrations` name outright. A final wildcard does not vouch for the folders that it matches. */
function outrightFolders(tree: SourceTree, { path, migrations = [] }: Declaration): string[] {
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
      ? codeFile.test(path) || tree.gaps.get(path)?.folder
      : anyTool(({ files }) => files?.index && path.endsWith(files.index.path) && !files.index.isValid(tree, path)),
  );

const markersFor = (way: string, tools: readonly MigrationTool[] = migrationTools): string =>
  fromTools(({ files }) => files?.sectionMarker?.(way), tools).join('|');

export const upMarker: RegExp = new RegExp(markersFor('up'), 'im');
export const downMarker: RegExp = new RegExp(`(?:${markersFor('down')}).*`, 'im');

const plainTools = migrationTools.filter(({ files }) => !files?.upSection);
const plainMarkers = new RegExp(markersFor('(?:up|down)', plainTools), 'gim');

/** Undefined unless the SQL has one up section and then one down section. */
function upSectionOf(name: string, text: string): string | undefined {
  const [up, down, ...more] = text.matchAll(plainMarkers);
  if (!up) return firstAnswer(({ files }) => files?.upSection?.(name, text));
  const isPair = down && more.length === 0 && /up$/i.test(up[0]) && /down$/i.test(down[0]);
  return isPair ? text.slice(0, down.index).trimEnd() : undefined;
}
