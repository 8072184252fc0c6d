/** Resolves a line's `migrations` to paths. */

import { posix } from 'node:path';
import { expand } from '../../../iac/checkout/file-sets.ts';
import { matchAcrossFolders } from '../../../iac/checkout/globs.ts';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { calledScripts } from '../guesses/index.ts';
import { codeFile, targetOf } from '../model/migration.ts';
import { anyTool, fromTools } from '../tools/registry.ts';

export type Declaration = Pick<CommandLine, 'path' | 'migrations'> & Partial<Pick<CommandLine, 'run'>>;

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
export function outrightFolders(tree: SourceTree, { path, migrations = [] }: Declaration): string[] {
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
