/** Decides whether a piece of text may be a path. */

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

/** As shells and JavaScript write it. */
export const interpolation = /\$\{((?:[^{}]|\{[^{}]*\})*)\}/g;

export const maxPathLength = 4096;

export const wordsOf = (line: string): string[] => line.split(/[\s"'`=,;:()<>|&[\]\\]+/);

/** The path in a local module source. Terraform reads backslashes as slashes on every system, and Terragrunt ignores a query such as `?ref=`. */
export const localSourcePath = (source: string): string => source.replace(/\\+/g, '/').replace(/\?.*/s, '');

/** The source counts as it is written too, because a folder's name can have such characters. */
export const moduleReferences = (source: string): Reference[] =>
  [...new Set([source, localSourcePath(source)])].map((path) => ({ kind: 'module', pattern: patternOf(path) }));

/** Returns no reference, or one. */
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

/** Replaces variables, placeholders and the rarer forms of globs with wildcards. */
export const patternOf = (path: string): string =>
  path
    .replace(interpolation, '**')
    .replace(/\{[^{}]*\}|\$\w+|%[sdv]/g, '**')
    .replace(/\[[^[\]]*\]|\?/g, '*');
