/** Selects the files that `when_changed` compares. Watching too many costs a plan; watching too few would hide a change. */

import { posix } from 'node:path';
import type { WatchedFiles } from '../../model/run/lines/stack-job.ts';
import { matchAcrossFolders } from '../checkout/globs.ts';
import {
  digestFiles,
  expand,
  findUp,
  foldersUp,
  packageFiles,
  resolvePath,
  type SourceTree,
} from '../checkout/tree.ts';
import { allTools, stackTool } from '../stack-tools.ts';
import { stackFoldersAbove } from '../terraform/source.ts';
import { setupFolder } from './setup-folder.ts';
import { analyzeAllUsage, type Stack } from './usage.ts';

/** Each tool's own version file, and those of asdf and mise. */
const versionFiles = [...allTools().map((tool) => tool.versionFile), '.tool-versions', 'mise.toml', '.mise.toml'];

/** @param patterns further files and folders, relative to the stack's folder. */
export function watchFiles(committed: SourceTree, stack: Stack, patterns: readonly string[]): WatchedFiles {
  const found = findWatched(committed, stack, patterns);
  if ('reason' in found) return found;
  return { digest: digestFiles(committed, found.paths), ...(found.readsCommit ? { readsCommit: true } : {}) };
}

/** The files that a stack reads, or why they cannot be told. */
export function findWatched(
  committed: SourceTree,
  stack: Stack,
  patterns: readonly string[],
): { readonly paths: ReadonlySet<string>; readonly readsCommit: boolean } | { readonly reason: string } {
  const root = resolvePath(committed, '.', stack.root.path) ?? stack.root.path;
  const stacks = stackFoldersAbove(committed, root);
  if (!committed.folders.has(root) && !stack.setup && stacks.length === 0)
    return { reason: `${stack.root.path} is not a folder in the commit` };
  const tree = withFolder(committed, root);
  const unmatched = patterns.find(
    (pattern) => matchAcrossFolders(tree, root, pattern).flatMap((path) => expand(tree, path)).length === 0,
  );
  if (unmatched !== undefined)
    return { reason: `\`${unmatched}\` matches no file. Patterns are relative to ${stack.root.path}` };
  const { modules, used, texts, gaps, whyIncomplete } = analyzeAllUsage(tree, stack);
  const [reason] = whyIncomplete;
  if (reason !== undefined) return { reason };
  const listed = [
    ...patterns.flatMap((pattern) => matchAcrossFolders(tree, root, pattern)),
    ...findUp(tree, root, (name) => versionFiles.includes(name)),
    ...(stack.setup ? setupFiles(committed, root, patterns) : []),
  ];
  const own = stack.cluster ? [] : [root];
  const paths = new Set(
    [...own, ...modules, ...used, ...texts.keys(), ...listed].flatMap((path) => expand(tree, path)),
  );
  stackTool(stack.tool).source.addWatched?.(tree, root, paths);
  const gap = [...gaps][0]?.path ?? [...paths].find((path) => tree.gaps.has(path));
  if (gap !== undefined) return { reason: `the content of ${gap.slice(0, 200)} is unavailable` };
  addLinks(tree, paths);
  const text = [...texts.values(), JSON.stringify(stack)].join('\n');
  return { paths, readsCommit: /rev-parse\b[^)\]]{0,80}\bHEAD\b/.test(text) };
}

/** Nothing tells what a command reads, so every file counts until the line lists some. */
function setupFiles(tree: SourceTree, root: string, patterns: readonly string[]): string[] {
  if (patterns.length === 0) return ['.'];
  const folder = setupFolder(tree, root);
  const own = folder === '.' ? [...(tree.folders.get('.') ?? [])].filter((name) => tree.files.has(name)) : [folder];
  return [...own, ...packageFiles(tree, root)];
}

/** Adds a generated folder as an empty one, so that relative paths can start there. */
function withFolder(tree: SourceTree, folder: string): SourceTree {
  const missing = foldersUp(folder).filter((one) => !tree.folders.has(one));
  if (missing.length === 0) return tree;
  return { ...tree, folders: new Map([...tree.folders, ...missing.map((one) => [one, new Set<string>()] as const)]) };
}

/** The paths are resolved, so they do not show a link that now points to another watched file. */
function addLinks(tree: SourceTree, paths: Set<string>): void {
  const targets = new Set([...paths].flatMap(foldersUp));
  for (const { path, link } of tree.files.values())
    if (link !== undefined && (paths.has(posix.dirname(path)) || targets.has(resolvePath(tree, '.', path) ?? path)))
      paths.add(path);
}
