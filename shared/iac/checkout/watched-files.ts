/** Selects the files that `when_changed` compares. Watching too many costs a plan; watching too few would hide a change. */
import { posix } from 'node:path';
import { sha256OfParts } from '../../json/sha256.ts';
import type { WatchedFiles } from '../../model/run/run-line.ts';
import { matchAcrossFolders } from './possible-paths.ts';
import { referencesIn, withoutComments } from './references.ts';
import { foldersUp, matchPaths, resolvePath, type SourceTree } from './tree.ts';
import { analyzeAllUsage, programFile, type Stack } from './usage.ts';

const versionFile = /^\.(?:(?:terraform|opentofu|terragrunt)-version|pulumi\.version|tool-versions)$|^\.?mise\.toml$/;
const packageFile =
  /^(?:package(?:-lock)?\.json|pnpm-(?:lock|workspace)\.yaml|(?:yarn|bun|poetry|uv)\.lock|requirements.*\.txt|pyproject\.toml|go\.(?:mod|sum|work)|pom\.xml|.*\.(?:[cf]sproj|sln|gradle(?:\.kts)?))$/;

const findUp = (tree: SourceTree, from: string, name: RegExp): string[] =>
  foldersUp(from).flatMap((folder) =>
    [...(tree.folders.get(folder) ?? [])].filter((one) => name.test(one)).map((one) => posix.join(folder, one)),
  );

/** Package manifests and lock files in a folder and above it, nearest first. */
export const packageFiles = (tree: SourceTree, folder: string): string[] => findUp(tree, folder, packageFile);

/** SHA-256 over the names, modes, link targets and contents of files. */
export function digestFiles({ files }: SourceTree, paths: Iterable<string>): string {
  const sorted = [...paths].sort().flatMap((one) => files.get(one) ?? []);
  return sha256OfParts(
    sorted.flatMap(({ path, executable, link, body }) => [
      JSON.stringify([path, executable === true, link, body.length]),
      body,
    ]),
  );
}

/** @param patterns further files and folders, relative to the stack's folder. */
export function watchFiles(tree: SourceTree, stack: Stack, patterns: readonly string[]): WatchedFiles {
  const root = resolvePath(tree, '.', stack.root.path) ?? stack.root.path;
  if (!tree.folders.has(root)) return { reason: `${stack.root.path} is not a folder in the commit` };
  const unmatched = patterns.find(
    (pattern) => matchAcrossFolders(tree, root, pattern).flatMap((path) => expand(tree, path)).length === 0,
  );
  if (unmatched !== undefined)
    return { reason: `\`${unmatched}\` matches no file. Patterns are relative to ${stack.root.path}` };
  const { used, texts, gaps } = analyzeAllUsage(tree, stack);
  const listed = [
    ...patterns.flatMap((pattern) => matchAcrossFolders(tree, root, pattern)),
    ...findUp(tree, root, versionFile),
  ];
  const paths = new Set([root, ...used, ...texts.keys(), ...listed].flatMap((path) => expand(tree, path)));
  if (stack.tool === 'pulumi') addProgramFiles(tree, root, paths);
  const gap = [...gaps][0]?.path ?? [...paths].find((path) => tree.gaps.has(path));
  if (gap !== undefined) return { reason: `the content of ${gap.slice(0, 200)} is unavailable` };
  addLinks(tree, paths);
  const text = [...texts.values(), JSON.stringify(stack)].join('\n');
  return {
    digest: digestFiles(tree, paths),
    ...(/rev-parse\b[^)\]]{0,80}\bHEAD\b/.test(text) ? { readsCommit: true } : {}),
  };
}

/** The paths are resolved, so they do not show a link that now points to another watched file. */
function addLinks(tree: SourceTree, paths: Set<string>): void {
  const targets = new Set([...paths].flatMap(foldersUp));
  for (const { path, link } of tree.files.values())
    if (link !== undefined && (paths.has(posix.dirname(path)) || targets.has(resolvePath(tree, '.', path) ?? path)))
      paths.add(path);
}

/** A file, or a folder with everything in it. */
function expand(tree: SourceTree, path: string): string[] {
  const target = resolvePath(tree, '.', path) ?? path;
  return tree.files.has(target) || tree.gaps.has(target) ? [target] : matchPaths(tree, target, '**');
}

/** Follows relative imports. A program inside a larger package or workspace can also import any part of it by name, except other Pulumi projects. */
function addProgramFiles(tree: SourceTree, root: string, paths: Set<string>): void {
  for (const path of paths) for (const imported of importsOf(tree, path)) paths.add(imported);
  const outermost = packageFiles(tree, root).at(-1);
  if (outermost === undefined) return;
  const own = foldersUp(root);
  const isOtherProject = (folder: string): boolean => !own.includes(folder) && tree.files.has(`${folder}/Pulumi.yaml`);
  for (const path of expand(tree, posix.dirname(outermost))) if (!foldersUp(path).some(isOtherProject)) paths.add(path);
}

/** An import may omit the file's extension, or name `.js` for `.ts`. */
function importsOf(tree: SourceTree, path: string): string[] {
  if (!programFile.test(path) && !/(?:^|\/)tsconfig[^/]*\.json$/.test(path)) return [];
  return referencesIn(withoutComments(new TextDecoder().decode(tree.files.get(path)?.body)))
    .flatMap(({ pattern }) => (/^\.\.?\//.test(pattern) ? [pattern, `${pattern.replace(/\.[cm]?js$/, '')}.*`] : []))
    .flatMap((pattern) => matchPaths(tree, posix.dirname(path), pattern))
    .flatMap((found) => expand(tree, found));
}
