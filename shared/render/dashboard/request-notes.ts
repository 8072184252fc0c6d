/** What an approver must know of a waiting run. A row's checkbox approves it, but the row shows only changes. */
import { message } from '../text/escape.ts';
import { readIn, type ShownReport } from '../text/shown-report.ts';
import { plainRows } from '../view/plain-view.ts';
import type { SectionName } from '../view/section.ts';
import { omissionsText, shortenView, titledRows } from '../view/shorten.ts';
import type { CommandTarget } from './dashboard-data.ts';
import { runName } from './row-text.ts';

/** The rows and the table of environments have these. */
const shownElsewhere: readonly SectionName[] = ['request', 'deletes', 'replaces', 'overwrites'];

const maxRowLength = 1500;
const room = { total: 6000, cost: (row: string): number => Math.min(row.length, maxRowLength), most: (): number => 3 };

export function requestNotes(report: ShownReport, at: CommandTarget): string {
  const all = plainRows(readIn('dashboard', report)).filter(
    ({ section }) => section.importance === 'important' && !shownElsewhere.includes(section.name),
  );
  const shown = shortenView(all, room);
  const rows = [...titledRows(shown), ...omissionsText(all, shown)];
  if (rows.length === 0) return '';
  const head = `**Before you approve run ${runName(report.run, at)} in ${message(report.environment)}**`;
  return `\n${head}\n\n${rows.map((row) => `- ${message(row, maxRowLength)}\n`).join('')}`;
}
