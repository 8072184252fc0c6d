/**
 * Lists what a line with `migrations` loads from the repository, so that a change there runs it again.
 * One file too many costs only a run, but following the whole app would ask for an approval at each commit.
 */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { readByCommand } from '../guesses/index.ts';
import { declaredFiles, listMigrations, migrationFilesIn, unversionedFolders, upMarker } from '../listing/list.ts';
import { fileOf, targetOf } from '../model/migration.ts';
import { isImported } from '../model/record.ts';
import { foldersAt, sourceOf } from '../model/source-text.ts';
import { anyTool, fromTools } from '../tools/registry.ts';

interface Loaded {
  readonly files: readonly string[];
  /** Folders of migrations that the command or its settings name, and that `migrations` leaves out. */
  readonly undeclared: readonly string[];
}

/** Undefined if there is too much to follow. @param variables the line's literal ones, as `NAME=value`. */
export function findLoaded(tree: SourceTree, line: CommandLine, variables: readonly string[]): Loaded | undefined {
  const root = targetOf(tree, line.path);
  const declared = declaredFiles(tree, line);
  const migrations = listMigrations(tree, declared, line);
  const texts = [line.run, line.setup ?? []].map((command) => [[command].flat().join(' '), ...variables].join('\n'));
  const read = readByCommand({ tree, root, migrations }, texts, declared);
  if (!read) return undefined;
  // The tool that finds such a folder has its own warning about it.
  const ofTools = fromTools(({ inputs }) => inputs?.undeclaredFolder?.(tree, declared));
  const folders = new Set([...read.folders, ...declared.map((path) => posix.dirname(path)), ...ofTools]);
  const inside = new Map([...folders].map((folder) => [folder, migrationFilesIn(tree, folder)]));
  const own = new Set(declared.map((path) => targetOf(tree, path)));
  const isLeftOut = (paths: readonly string[] = []): boolean =>
    paths.length > 0 && !paths.some((path) => own.has(path));
  const accountedFor = [
    ...ofTools,
    ...unversionedFolders(tree, root, [...variables, [line.run].flat().join(' ')].join('\n'), read.folders),
    ...watchedFolders(tree, root, line).filter(
      (folder) => !inside.get(folder)?.some((path) => isVersioned(tree, path)),
    ),
  ];
  return {
    files: [...read.files, ...migrations.filter(isImported).map(fileOf), ...[...inside.values()].flat()],
    undeclared: read.folders.filter((folder) => !accountedFor.includes(folder) && isLeftOut(inside.get(folder))),
  };
}

/** Whether the file's path or text shows that a tool runs it only once. */
const isVersioned = (tree: SourceTree, path: string): boolean =>
  /migrat/i.test(path) || anyTool(({ files }) => files?.usualPath?.test(path)) || upMarker.test(sourceOf(tree, path));

/** The folders in `when_changed`, which is for files that every run applies. */
function watchedFolders(tree: SourceTree, root: string, { watches = [], migrations = [] }: CommandLine): string[] {
  const names = watches
    .filter((pattern) => !migrations.includes(pattern))
    .map((pattern) => pattern.replace(/\/\*.*/, ''));
  return foldersAt(tree, [root], names);
}
