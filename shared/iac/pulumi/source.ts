import { posix } from 'node:path';
import { expand, foldersUp, matchPaths, namesIn, packageFiles, type SourceTree } from '../checkout/tree.ts';
import type { Found } from '../definition/stack-tool.ts';
import { globsInText, type Walk } from '../file-search/file-search.ts';

const programFile =
  /\.(?:[cm]?[jt]s|py|go|cs|fs|java|csproj)$|(?:^|\/)(?:(?:Pulumi|Main)\.[^/]+|package\.json|go\.mod|requirements\.txt|pyproject\.toml)$/;

/** A Pulumi program may open any file in its folder. For a program at the repository root, only paths mentioned in its code count. */
export function useProgram(walk: Walk): void {
  if (walk.root !== '.') walk.usePath(walk.root);
  for (const path of walk.exhaustive ? matchPaths(walk.tree, walk.root, '**') : [])
    if (programFile.test(path) && !path.includes('node_modules/'))
      walk.useFile('.', path, [posix.dirname(path), walk.root]);
  for (const name of namesIn(walk.tree, walk.root, programFile)) walk.useFile(walk.root, name);
}

export const isYamlProgram = ({ files }: SourceTree, root: string): boolean =>
  /\b(?:runtime|name)"?:\s*["']?yaml\b/m.test(
    new TextDecoder().decode(files.get(posix.join(root, 'Pulumi.yaml'))?.body),
  );

/** Leaves out the settings that only other stacks use, and what a compiler wrote. */
export function inputsAmong({ tree, root, texts, named, missing }: Found): string[] {
  const isOwn = (path: string): boolean => {
    const stack = /(?:^|\/)Pulumi\.([^/]+)\.(?:ya?ml|json)$/.exec(path)?.[1];
    return stack === undefined || stack === posix.basename(root.stack ?? '') || stack === root.configFrom;
  };
  const isCompiled = (path: string): boolean =>
    /\.d\.ts$|\.map$|(?:^|\/)(?:bin|obj|dist|build|target)(?:\/|$)/.test(posix.relative(root.path, path)) ||
    (path.endsWith('.js') && tree.files.has(path.replace(/js$/, 'ts')));
  const program = [...texts.keys()].filter((path) => !missing.inFolders.has(path) || /Pulumi\.[^/]+$/.test(path));
  const imported = program.filter((path) => !missing.files.has(path)).flatMap((path) => importsOf(tree, path));
  return [...program, ...imported, ...named].filter((path) => isOwn(path) && !isCompiled(path));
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
  return globsInText(new TextDecoder().decode(tree.files.get(path)?.body))
    .flatMap((pattern) => (/^\.\.?\//.test(pattern) ? [pattern, `${pattern.replace(/\.[cm]?js$/, '')}.*`] : []))
    .flatMap((pattern) => matchPaths(tree, posix.dirname(path), pattern))
    .flatMap((found) => expand(tree, found));
}
