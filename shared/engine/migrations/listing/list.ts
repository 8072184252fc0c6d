/** Tells migrations from the other files in their folders, and puts them in their tool's order. */

import { posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../../iac/checkout/tree.ts';
import { readByFile } from '../guesses/index.ts';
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
import { type Placement, placeByVersion, unplaced } from '../model/placement.ts';
import { isDefinite, markUnclear, shortDigest } from '../model/record.ts';
import { filesMatching } from '../model/source-text.ts';
import { anyTool, firstAnswer, fromTools } from '../tools/registry.ts';
import { type Declaration, outrightFolders } from './declared.ts';
import { listImported } from './imported.ts';
import { inToolOrder } from './order.ts';
import { upSectionOf } from './sections.ts';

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
