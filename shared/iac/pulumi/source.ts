import { posix } from 'node:path';
import { expand, packageFiles } from '../checkout/file-sets.ts';
import { referencesInText, withoutComments } from '../checkout/text-references.ts';
import { foldersUp, matchPaths, type SourceTree } from '../checkout/tree.ts';
import { follow, namesIn, read, usePath, type Walk } from '../checkout/walk.ts';

const programFile =
  /\.(?:[cm]?[jt]s|py|go|cs|fs|java|csproj)$|(?:^|\/)(?:(?:Pulumi|Main)\.[^/]+|package\.json|go\.mod|requirements\.txt|pyproject\.toml)$/;

/** A Pulumi program may open any file in its folder. For a program at the repository root, only paths mentioned in its code count. */
export function useProgram(walk: Walk): void {
  if (walk.root !== '.') usePath(walk, walk.root);
  for (const path of walk.exhaustive ? matchPaths(walk.tree, walk.root, '**') : [])
    if (programFile.test(path) && !path.includes('node_modules/'))
      follow(walk, [read(walk, '.', path)], [posix.dirname(path), walk.root]);
  for (const name of namesIn(walk, walk.root, programFile)) read(walk, walk.root, name);
}

/** Follows relative imports. A program inside a larger package or workspace can also import any part of it by name, except other Pulumi projects. */
export function addProgramFiles(tree: SourceTree, root: string, paths: Set<string>): void {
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
  return referencesInText(withoutComments(new TextDecoder().decode(tree.files.get(path)?.body)))
    .flatMap(({ pattern }) => (/^\.\.?\//.test(pattern) ? [pattern, `${pattern.replace(/\.[cm]?js$/, '')}.*`] : []))
    .flatMap((pattern) => matchPaths(tree, posix.dirname(path), pattern))
    .flatMap((found) => expand(tree, found));
}
