/** Guesses the folders that code lists, from the paths that it or the code around it quotes. */

import { posix } from 'node:path';
import { foldersUp } from '../../../iac/checkout/tree.ts';
import { isSql } from '../model/migration.ts';
import { quotedPaths, unrelatedFolder, withoutOuterSlashes } from '../model/source-text.ts';

export const listsFolder: RegExp =
  /\b(?:(?:read|open)dir(?:Sync)?|listdir|iterdir|scandir|[wW]alk(?:Dir|Sync|_packages)?|iter_modules|ReadDir|(?:\w{0,30}[gG]lob(?!al)\w{0,30}|fg)(?:\.a?sync)?)\(|\bDir(?:\[|\.(?:children|each_child|entries|foreach)\b)|\brequire-(?:dir|all)/;

export const recursion: RegExp = /\b(?:[wW]alk\w*|rglob|recursive|isDirectory|is_?dir)\b|\*\*?\/\*/;
const adjacentNames = /["']([\w./-]+)["'](?=\s*[,/]\s*["']([\w-]+)["'])/g;

/** `a/b` gives `a/b` and `b`. */
const endsOf = (folder: string): string[] =>
  folder === '.' ? [] : folder.split('/').map((_, at, parts) => parts.slice(at).join('/'));

/** The `candidates` in the folders that `code` may list. @param around what its callers and imports quote. */
export function filesInNamedFolders(
  code: string,
  around: ReadonlySet<string>,
  candidates: readonly string[],
): string[] {
  const [own, prefixes, isRecursive] = [quotedPaths(code), prefixesIn(code, candidates), recursion.test(code)];
  const namesOf = (path: string, isDeep: boolean): string[] =>
    (isDeep ? foldersUp(posix.dirname(path)) : [posix.dirname(path)])
      .flatMap(endsOf)
      .filter((name) => !prefixes.has(name));
  const named = candidates.filter((path) =>
    namesOf(path, isRecursive || isSql(path)).some((name) => own.has(name) || (name.includes('/') && around.has(name))),
  );
  // A single word elsewhere is often a table or an app, so it stands for other data only if nothing else is named.
  const guessed = candidates
    .filter((path) => (isSql(path) || named.length === 0) && !unrelatedFolder.test(path))
    .filter((path) => namesOf(path, isRecursive).some((name) => around.has(name)));
  return [...named, ...guessed];
}

/** Finds the parent folders in joined paths, such as `db` in `join('db', 'views')`. */
function prefixesIn(code: string, paths: readonly string[]): Set<string> {
  const pairs = [...code.matchAll(adjacentNames)].map(
    ([, first = '', second]) => [withoutOuterSlashes(first), second] as const,
  );
  return new Set(
    pairs.filter((pair) => paths.some((path) => `/${path}`.includes(`/${pair.join('/')}/`))).map(([first]) => first),
  );
}

/** The `paths` below a named folder. If `db` and `views` are named, `db` does not stand for its other subfolders. */
export function inInnermost(paths: readonly string[], isNamed: (folder: string) => boolean): string[] {
  const byFolder = Map.groupBy(paths, (path) => foldersUp(posix.dirname(path)).find(isNamed));
  const leadsOn = (folder: string): boolean => [...byFolder.keys()].some((other) => other?.startsWith(`${folder}/`));
  return [...byFolder].flatMap(([folder, own]) => {
    if (folder === undefined) return [];
    return leadsOn(folder) ? own.filter((path) => posix.dirname(path) === folder) : own;
  });
}
