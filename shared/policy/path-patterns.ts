/** The patterns in a plan's `paths`. */
import { matchesGlob } from '../text/name-glob.ts';

const segmentsOf = (pattern: string): string[] => pattern.replace(/^!/, '').replace(/\/$/, '').split('/');

/** Explains why a pattern would not match what its author meant. Undefined if it is valid. */
export function patternMistake(pattern: string): string | undefined {
  const segments = segmentsOf(pattern);
  if (pattern.includes('\\') || segments.some((segment) => ['', '.', '..'].includes(segment)))
    return 'write a path from the repository root, as in `apps/web`, without `.`, `..`, `\\` or a leading `/`';
  if (segments.some((segment) => segment !== '**' && segment.includes('**')))
    return '`**` stands for whole folders: write it between slashes, as in `**/*.sql`';
  if (/\?|\{.*,.*\}/.test(pattern)) return 'the only wildcards are `*` and `**`: list each alternative separately';
  return undefined;
}

/** Whether a changed file is selected. A folder includes everything in it, `!` excludes, and the last match wins. */
export function matchesPaths(patterns: readonly string[], file: string): boolean {
  const parts = file.split('/');
  // A changed submodule or link is listed under its own name, whatever changed inside it.
  const last = patterns.findLast((one) => one.startsWith(`${file}/`) || matchesStart(segmentsOf(one), parts));
  return last !== undefined && !last.startsWith('!');
}

function matchesStart(segments: readonly string[], parts: readonly string[]): boolean {
  /** For each number of leading parts, whether the segments so far match exactly those. */
  let matched = [true, ...parts.map(() => false)];
  for (const segment of segments) {
    const [before, first] = [matched, matched.indexOf(true)];
    if (first < 0) return false;
    matched = before.map((_, at) =>
      segment === '**' ? at >= first : before[at - 1] === true && matchesGlob(segment, parts[at - 1] as string),
    );
  }
  return matched.includes(true);
}
