/** `*` matches zero or more characters. It never backtracks, so no pattern makes it slow. */
export function matchesGlob(pattern: string, text: string): boolean {
  const [first = '', ...middle] = pattern.split('*');
  const last = middle.pop();
  if (last === undefined) return pattern === text;
  let end = first.length;
  for (const part of middle) {
    const found = text.indexOf(part, end);
    if (found < 0) return false;
    end = found + part.length;
  }
  return text.startsWith(first) && text.slice(end).endsWith(last);
}

/** Tools write `tags["a/b"]` and `rules[0]` where ops write `tags.a/b` and `rules.0`. */
export const normalizedPath = (path: string): string =>
  path.replaceAll(/\["((?:[^"\\]|\\.)*)"\]|\[([\d*]+)\]/g, '.$1$2').replace(/^\./, '');
