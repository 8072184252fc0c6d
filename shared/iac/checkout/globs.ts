import { matchPaths, type SourceTree } from './tree.ts';

/** `${…}`, as shells and JavaScript write it. */
export const interpolation = /\$\{((?:[^{}]|\{[^{}]*\})*)\}/g;

/** Replaces variables, placeholders and the rarer forms of globs with wildcards. */
export const patternOf = (path: string): string =>
  path
    .replace(interpolation, '**')
    .replace(/\{[^{}]*\}|\$\w+|%[sdv]/g, '**')
    .replace(/\[[^[\]]*\]|\?/g, '*');

/** Each such wildcard doubles the number of patterns. */
const maxSpanningWildcards = 4;

/** Like `matchPaths`, but `**` inside a name also spans folders: `config/${name}.json` can be `config/eu/prod.json`. */
export function matchAcrossFolders(tree: SourceTree, from: string, pattern: string): string[] {
  const [first = '', ...rest] = pattern.split(/(?<=[^/*])\*{2,}|\*{2,}(?=[^/*])|\*{3,}/);
  let patterns = [first];
  for (const [index, part] of rest.entries())
    patterns = patterns.flatMap((start) => [
      `${start}*${part}`,
      ...(index < maxSpanningWildcards ? [`${start}*/**/*${part}`] : []),
    ]);
  return patterns.flatMap((glob) => matchPaths(tree, from, glob));
}
