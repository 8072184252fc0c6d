/** Wider readings of a mentioned path, for a stack's digest. They are too uncertain to block a stack because of a gap. */
import { matchAcrossFolders } from '../checkout/globs.ts';
import { matchPaths, type SourceTree } from '../checkout/tree.ts';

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
