/** Guesses the folders that code lists, from the paths that it or the code around it quotes. */

import { posix } from 'node:path';
import { foldersUp } from '../../iac/checkout/tree.ts';

export const listsFolder: RegExp = /\b(?:readdir(?:Sync)?|listdir|iterdir|scandir|walk|ReadDir|\w*glob\w*)\(/;

const recursion = /\b(?:walk|rglob|recursive|isDirectory|is_?dir)\b|\*\*?\/\*/;
const testFolder = /(?:^|\/)(?:tests?|__tests__|spec|e2e)(?:\/|$)/;

/** The fixed part of each quoted path: `../db/views/*` gives `db/views`. */
export const quotedPaths = (code: string): Set<string> =>
  new Set(code.match(/(?<=["'`}])[\w./-]+(?=["'`$#{*%])/g)?.map((path) => path.replace(/^[./]*\/|\/+$/g, '')));

/** `a/b` gives `a/b` and `b`. */
const endsOf = (folder: string): string[] =>
  folder === '.' ? [] : folder.split('/').map((_, at, parts) => parts.slice(at).join('/'));

/** The `candidates` in the folders that `code` may list. @param around what its callers and imports quote. */
export function filesInNamedFolders(
  code: string,
  around: ReadonlySet<string>,
  candidates: readonly string[],
): string[] {
  const own = quotedPaths(code);
  const isNamed = (folder: string): boolean =>
    endsOf(folder).some((end) => own.has(end) || (end.includes('/') && around.has(end)));
  // A single word elsewhere is often a table or an app, so it stands for as little as the listing allows.
  const depth = recursion.test(code) ? undefined : 1;
  const mayBeNamed = (path: string): boolean =>
    !testFolder.test(path) &&
    path
      .split('/')
      .slice(0, -1)
      .reverse()
      .slice(0, depth)
      .some((name) => around.has(name));
  return [...inInnermost(candidates, isNamed), ...candidates.filter(mayBeNamed)];
}

/** The `paths` below a named folder. If `db` and `views` are named, `db` does not stand for its other subfolders. */
export function inInnermost(paths: readonly string[], isNamed: (folder: string) => boolean): string[] {
  const byFolder = Map.groupBy(paths, (one) => foldersUp(posix.dirname(one)).find(isNamed));
  const leadsOn = (folder: string): boolean => [...byFolder.keys()].some((one) => one?.startsWith(`${folder}/`));
  return [...byFolder].flatMap(([folder, own]) => {
    if (folder === undefined) return [];
    return leadsOn(folder) ? own.filter((one) => posix.dirname(one) === folder) : own;
  });
}
