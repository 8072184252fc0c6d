/** Decides whether a piece of text may be a path. */

import { patternOf } from '../checkout/globs.ts';
import { localSourcePath } from '../hcl/module-source.ts';

export interface Reference {
  /** Relative, with `*` and `**`. */
  readonly pattern: string;
  /**
   * `module`: a module source. `files`: a `fileset`, which takes no folder. `word`: probably not a path, such as a name or a tag. `guess`: has a
   * computed start and ends like a path, but could be a URL.
   */
  readonly kind: 'path' | 'module' | 'files' | 'word' | 'guess';
}

/** Matches the names of arguments and functions that take paths. */
export const aboutFiles = /(?<![a-z])(?:(?:template)?file|dir|path|folder|source|src|context|chart|command|program)/i;

export const maxPathLength = 4096;

export const wordsOf = (line: string): string[] => line.split(/[\s"'`=,;:()<>|&[\]\\]+/);

/** Both readings of a source count, because a folder's name may really contain a backslash or `?`. */
export const moduleReferences = (source: string): Reference[] =>
  [...new Set([source, localSourcePath(source)])].map((path) => ({ kind: 'module', pattern: patternOf(path) }));

/** The token as a reference, or nothing if it cannot be a relative path. */
export function mentionOf(token: string, isAboutFiles: boolean): Reference[] {
  if (token.length > maxPathLength) return [];
  const pattern = patternOf(token);
  const kind = kindOf(token, pattern, isAboutFiles);
  return kind === undefined ? [] : [{ kind, pattern }];
}

function kindOf(token: string, pattern: string, isAboutFiles: boolean): Reference['kind'] | undefined {
  if (/^(?:\.\/|\.\.(?:\/|$))/.test(token)) return 'path';
  if (token.startsWith('/') || !/[\p{L}\d]|^\.$/u.test(pattern)) return undefined;
  if (isAboutFiles) return 'path';
  if (pattern.startsWith('*')) return /\/\.\.\/|\/.*\.\w+$/.test(pattern) ? 'guess' : undefined;
  return /\/|\.\w/.test(token) ? 'path' : 'word';
}
