/** Reads a commit's files as text, and finds the paths that a text names. */

import { matchPaths, resolvePath, type SourceTree } from '../../../iac/checkout/tree.ts';

const [maxSourceBytes, maxPathLength] = [256 * 1024, 1024];

/** The start of a file, without its comment lines. Empty for a binary file. */
export function sourceOf(tree: SourceTree, path: string): string {
  const body = tree.files.get(path)?.body.subarray(0, maxSourceBytes);
  if (!body || body.includes(0)) return '';
  return new TextDecoder()
    .decode(body)
    .replace(/\r\n?/g, '\n')
    .replace(/^[ \t]*(?:#|\/\/(?!go:embed)|\* ).*/gm, '')
    .replaceAll('\\\n', ' ');
}

/** The first group of each match. */
export const captured = (text: string, form: RegExp): string[] => [
  ...new Set([...text.matchAll(form)].flatMap((match) => match[1] ?? [])),
];

/** Where each of `names` leads from each of `folders`. Most words are no path, so the first step is checked cheaply. */
function pathsAt(tree: SourceTree, folders: readonly string[], names: readonly string[]): string[] {
  return names.flatMap((name) => {
    if (name.length > maxPathLength) return [];
    const [first = ''] = name.split('/', 1);
    const starts = /^\.\.?$/.test(first) ? folders : folders.filter((folder) => tree.folders.get(folder)?.has(first));
    return starts.flatMap((folder) => resolvePath(tree, folder, name) ?? []);
  });
}

export const filesAt = (tree: SourceTree, folders: readonly string[], names: readonly string[]): string[] =>
  pathsAt(tree, folders, names).filter((path) => tree.files.has(path));

export const foldersAt = (tree: SourceTree, folders: readonly string[], names: readonly string[]): string[] =>
  pathsAt(tree, folders, names).filter((path) => tree.folders.has(path));

export const filesMatching = (tree: SourceTree, folder: string, patterns: readonly string[]): string[] =>
  patterns.flatMap((pattern) => matchPaths(tree, folder, pattern)).filter((path) => tree.files.has(path));

export const filesBelow = (tree: SourceTree, root: string): string[] =>
  [...tree.files.keys()].filter((path) => root === '.' || path.startsWith(`${root}/`));

export const withoutOuterSlashes = (path: string): string => path.replace(/^[./]*\/|\/+$/g, '');

/** The fixed part of each quoted path: `../db/views/*` gives `db/views`. */
export const quotedPaths = (code: string): Set<string> =>
  new Set(code.match(/(?<=["'`}])[\w./-]+(?=["'`$#{*%])/g)?.map(withoutOuterSlashes));

/** Reads `$DIR/a`, `$(dirname "$0")/a` and an INI file's `%(here)s/a` as `./a`. */
export const withoutComputedFolders = (text: string): string =>
  text.replace(/(?:\$\w+|[$#]\{[^{}\n]*\}|[$%]\([^()\n]*\)s?)"?(?=\/)/g, '.');

export const unrelatedFolder: RegExp = /(?:^|\/)(tests?|__tests__|spec|e2e|\.\w+)\//;
export const schemaDump: RegExp = /(?:^|\/)(?:schema|structure)\.sql$/;

export const hasStatement = (sql: string): boolean => sql.replace(/--.*|\/\*[\s\S]*?(?:\*\/|$)/g, '').trim() !== '';
