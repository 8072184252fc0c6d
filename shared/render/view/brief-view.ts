/** An open approval request for a comment or a card, which must be read in half a minute. */

import { onlyDifference } from '../text/approval/review-text.ts';
import { changeRows, type RowMarkup } from '../text/change-rows.ts';
import { isDestructive, listedChanges, type PlannedChange } from '../text/planned-changes.ts';
import type { ReadReport } from '../text/shown-report.ts';
import { viewOf } from './run-view.ts';
import { listSection, type Markup, type Section, type SectionName } from './section.ts';

/** Which planned changes each section lists. */
const changeSections: { readonly [Name in SectionName]?: (change: PlannedChange) => boolean } = {
  deletes: ({ type }) => type === 'delete',
  replaces: ({ type }) => type === 'replace',
  lines: ({ type }) => !isDestructive(type),
};

/** The rows of one such section that a reader takes in at once. */
export const maxChanges = 10;

export const listsChanges = ({ name }: Pick<Section, 'name'>): boolean => name in changeSections;

/** Everything that could stop an approver comes before the way to decide. */
function placeOf({ name, importance }: Section): number {
  if (name === 'request') return 1;
  if (name === 'lines') return 2;
  return (importance === 'important' && name !== 'commits') || name === 'previews' ? 0 : 3;
}

/** The view in short wording, with one item for each change. Commands lead the harmless changes, so that no shortened list hides one. */
export function briefView(report: ReadReport, markup: Markup, rowMarkup: RowMarkup): Section[] {
  const planned = listedChanges(onlyDifference(report)).toSorted(
    (one, other) => Number(other.type === 'run') - Number(one.type === 'run'),
  );
  const rows = changeRows(planned, rowMarkup);
  return viewOf({ ...report, isBrief: true }, markup)
    .map((section) => {
      const { name, importance, noun } = section;
      const isOwn = changeSections[name];
      if (!isOwn) return section;
      const items = planned.flatMap((change, at) =>
        isOwn(change) ? [{ text: rows[at] ?? '', count: change.count }] : [],
      );
      return listSection({ name, importance, noun }, items);
    })
    .toSorted((one, other) => placeOf(one) - placeOf(other));
}
