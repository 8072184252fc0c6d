/** Edits that users make to the issue body. */
import { formatCheckboxMarker, parseCheckboxes } from '../../../shared/model/dashboard/marker.ts';
import type { Random } from './random.ts';

export interface Save {
  readonly name: string;
  /** @param opened the body when the page was loaded. Saving overwrites any later changes. */
  readonly change: (opened: string, random: Random) => string;
}

const lineEnd = '\r\n';
const linesOf = (body: string): string[] => body.split(/\r?\n/);

/** Toggles one checkbox, if there is one. */
function withBox(body: string, random: Random, ticked: boolean): string {
  const boxes = parseCheckboxes(body).filter((one) => one.checked === ticked);
  if (boxes.length === 0) return body;
  const marker = formatCheckboxMarker(random.one(boxes).marker);
  return linesOf(body)
    .map((line) =>
      line.includes(marker)
        ? line.replace(/^- \[[ xX]\]/, ticked ? '- [ ]' : random.chance(0.2) ? '- [X]' : '- [x]')
        : line,
    )
    .join(lineEnd);
}

const select = (body: string, random: Random): string => withBox(body, random, false);
const deselect = (body: string, random: Random): string => withBox(body, random, true);

/** Entries are picked at random, so one that is listed more often is picked more often. */
export const saves: readonly Save[] = [
  ...Array.from({ length: 7 }, () => ({ name: 'selects', change: select })),
  { name: 'selects two', change: (body, random) => select(select(body, random), random) },
  { name: 'selects and types', change: (body, random) => `${select(body, random)}${lineEnd}a note` },
  { name: 'deselects', change: deselect },
  { name: 'types around it', change: (body) => `first${lineEnd}${body}${lineEnd}last` },
  { name: 'empties it', change: () => '' },
  { name: 'cuts it', change: (body, random) => body.slice(0, random.below(body.length + 1)) },
  { name: 'selects what has lost a value', change: (body, random) => select(body, random).replace(/ env="[^"]*"/, '') },
  {
    name: 'selects another digest',
    change: (body, random) => select(body, random).replace(/digest="[0-9a-f]/g, 'digest="0'),
  },
  {
    name: 'selects another environment',
    change: (body, random) => select(body, random).replaceAll(/env="(staging|production)"/g, 'env="elsewhere"'),
  },
  {
    name: 'copies its boxes',
    change: (body, random) =>
      `${body}${lineEnd}${linesOf(select(body, random))
        .filter((line) => line.startsWith('- ['))
        .join(lineEnd)}`,
  },
];
