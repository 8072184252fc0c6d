/** Shortens a view for a channel with little room. */

import { count } from '../text/labels.ts';
import type { Section } from './section.ts';

/** A section as a channel has laid it out, one row for each item. */
export interface Rows {
  readonly section: Section;
  readonly rows: readonly string[];
}

export interface Room {
  /** For all rows together, as `cost` measures them. */
  readonly total: number;
  readonly cost: (row: string) => number;
  /** The most rows of one section. */
  readonly most: (section: Section) => number;
}

const isLosses = ({ name }: Section): boolean => name === 'losses';
const isImportant = ({ importance }: Section): boolean => importance === 'important';

/** Which sections get rows, in which order, and up to how many. */
const turns: readonly { readonly takes: (section: Section) => boolean; readonly until?: number }[] = [
  { takes: isLosses, until: 1 },
  { takes: isImportant, until: 1 },
  { takes: isLosses },
  { takes: isImportant },
  { takes: ({ importance }) => importance === 'normal' },
];

/**
 * Gives each important section a row before any gets a second, so that a long one hides no other. Losses of data get the first
 * row, and all their others before any section gets a second. Normal sections share what is left.
 * @returns the leading rows of each section that fit.
 */
export function shortenView(all: readonly Rows[], { total, cost, most }: Room): Rows[] {
  const kept = all.map((): string[] => []);
  let left = total;
  const deepest = Math.max(0, ...all.map(({ section }) => most(section)));
  for (const { takes, until = deepest } of turns) {
    for (let depth = 0; depth < until; depth += 1)
      for (const [at, { section, rows }] of all.entries()) {
        const [row, own = []] = [rows[depth], kept[at]];
        const isDue = takes(section) && own.length === depth && depth < most(section);
        if (!isDue || row === undefined || cost(row) > left) continue;
        left -= cost(row);
        own.push(row);
      }
  }
  return all.map(({ section }, at) => ({ section, rows: kept[at] ?? [] }));
}

/** How many things a section's items from this one on stand for. */
export const countFrom = (section: Section, first: number): number =>
  section.kind === 'list'
    ? section.items.slice(first).reduce((sum, item) => sum + (item.count ?? 1), 0)
    : section.items.length - first;

/** For example `3 warnings`. */
export function leftOutText({ noun }: Section, n: number): string {
  const [, head = noun, rest = ''] = /^(.*?)( (?:of|on|not) .*)$/.exec(noun) ?? [];
  return `${count(n, head, /[sx]$/.test(head) ? `${head}es` : undefined)}${rest}`;
}

/** For plain text, in which a section's title opens its first row. */
export const titledRows = (shown: readonly Rows[]): string[] =>
  shown.flatMap(({ section: { title, kind }, rows }) =>
    rows.map((row, at) => (at === 0 && title !== undefined && kind !== 'request' ? `${title}: ${row}` : row)),
  );

/** Empty if `shown` has all rows. */
export function omissionsText(all: readonly Rows[], shown: readonly Rows[]): string[] {
  const omitted = shown.flatMap(({ section, rows }, at) =>
    rows.length < (all[at]?.rows.length ?? 0) ? [leftOutText(section, countFrom(section, rows.length))] : [],
  );
  return omitted.length > 0 ? [`Not shown here: ${omitted.join(', ')}.`] : [];
}
