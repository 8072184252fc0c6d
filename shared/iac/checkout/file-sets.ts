import { posix } from 'node:path';
import { sha256OfParts } from '../../json/sha256.ts';
import { foldersUp, matchPaths, resolvePath, type SourceTree } from './tree.ts';

const packageFile =
  /^(?:package(?:-lock)?\.json|pnpm-(?:lock|workspace)\.yaml|(?:yarn|bun|poetry|uv)\.lock|requirements.*\.txt|pyproject\.toml|go\.(?:mod|sum|work)|pom\.xml|.*\.(?:[cf]sproj|sln|gradle(?:\.kts)?))$/;

export const findUp = (tree: SourceTree, from: string, isWanted: (name: string) => boolean): string[] =>
  foldersUp(from).flatMap((folder) =>
    [...(tree.folders.get(folder) ?? [])].filter(isWanted).map((name) => posix.join(folder, name)),
  );

/** Package manifests and lock files in a folder and above it, nearest first. */
export const packageFiles = (tree: SourceTree, folder: string): string[] =>
  findUp(tree, folder, (name) => packageFile.test(name));

/** SHA-256 over the names, modes, link targets and contents of files. */
export function digestFiles({ files }: SourceTree, paths: Iterable<string>): string {
  const sorted = [...paths].sort().flatMap((path) => files.get(path) ?? []);
  return sha256OfParts(
    sorted.flatMap(({ path, executable, link, body }) => [
      JSON.stringify([path, executable === true, link, body.length]),
      body,
    ]),
  );
}

/** A file, or a folder with everything in it. */
export function expand(tree: SourceTree, path: string): string[] {
  const target = resolvePath(tree, '.', path) ?? path;
  return tree.files.has(target) || tree.gaps.has(target) ? [target] : matchPaths(tree, target, '**');
}
