/** `*` matches zero or more characters. Runs in O(pattern length × name length). */
export function matchesGlob(pattern: string, name: string): boolean {
  let [at, nameIndex] = [0, 0];
  /** Backtracking point: the index of the last `*` and the end of its current match. */
  let star: { at: number; upTo: number } | undefined;
  while (nameIndex < name.length) {
    if (pattern[at] === '*') {
      star = { at, upTo: nameIndex };
      at += 1;
    } else if (pattern[at] === name[nameIndex]) {
      at += 1;
      nameIndex += 1;
    } else if (star !== undefined) {
      star.upTo += 1;
      at = star.at + 1;
      nameIndex = star.upTo;
    } else return false;
  }
  return /^\**$/.test(pattern.slice(at));
}

/** Tools write `tags["a/b"]` and `rules[0]` where ops write `tags.a/b` and `rules.0`. */
export const normalizedPath = (path: string): string =>
  path.replaceAll(/\["((?:[^"\\]|\\.)*)"\]|\[([\d*]+)\]/g, '.$1$2').replace(/^\./, '');
