/** Wider readings of a mentioned path, for `when_changed`. They are too uncertain to block a stack because of a gap. */
import { matchPaths, type SourceTree } from './tree.ts';

/** Each one doubles the number of patterns. */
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
  return patterns.flatMap((one) => matchPaths(tree, from, one));
}

/** What a pattern can name, seen from any of `folders`. If its start is computed, or it climbs to nothing, it may start anywhere. */
export function possiblePaths(tree: SourceTree, folders: readonly string[], pattern: string): string[] {
  const isComputed = pattern.startsWith('**');
  const match = isComputed || !pattern.includes('/') ? matchPaths : matchAcrossFolders;
  const found = folders.flatMap((folder) => match(tree, folder, pattern));
  const climbsToNothing =
    pattern.includes('../') && !found.some((path) => tree.files.has(path) || tree.folders.has(path));
  return isComputed || climbsToNothing ? [...found, ...matchAnywhere(tree, pattern)] : found;
}

/** Matches the pattern from its first literal name, in every folder that has that name. */
export function matchAnywhere(tree: SourceTree, pattern: string): string[] {
  const steps = pattern.split('/');
  const start = steps.findIndex((step) => !/^\.{0,2}$|\*/.test(step));
  const name = steps[start];
  if (name === undefined) return [];
  return [...tree.folders].flatMap(([folder, names]) =>
    names.has(name) ? matchAcrossFolders(tree, folder, steps.slice(start).join('/')) : [],
  );
}
