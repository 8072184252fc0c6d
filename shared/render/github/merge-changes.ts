/** The lines and changes of a merge preview, as a reviewer reads them. */

import type { LineReport, RunReport } from '../../model/run/report.ts';
import { changeRows, countsOf, type RowMarkup } from '../text/change-rows.ts';
import { code, message } from '../text/escape.ts';
import { countOf, isLong, isOutput, resourceType } from '../text/group-changes.ts';
import { count } from '../text/labels.ts';
import { isDestructive, lineChanges, listedChanges, type PlannedChange } from '../text/planned-changes.ts';
import { failedLines } from '../text/run/outcome.ts';
import type { Block } from '../text/shorten.ts';
import { isToolLine } from '../text/values-hint.ts';
import { markdownRows } from './line-details.ts';

/** Nobody has to open another page for a resource's attributes. */
const wholeRows: RowMarkup = { ...markdownRows, limits: { longest: 200, most: 30, room: 4000 } };

/** Lines whose changes are unknown, although they did not fail themselves. Other pending lines only lack a value. */
export function unplannedLines(report: RunReport): LineReport[] {
  const failed = failedLines(report);
  const isUnplanned = (line: LineReport): boolean =>
    line.status === 'pending'
      ? isToolLine(line) || lineChanges(line).length === 0
      : line.status === 'skipped' || line.status === 'blocked';
  return report.lines.filter((line) => isUnplanned(line) && !failed.includes(line));
}

/** The view has its own section for the lines that were planned before their dependencies. */
export function unplannedBlock(report: RunReport): Omit<Block, 'rank'> {
  return {
    head: '\n⚠️ **Not fully planned.** The merge may change more in these lines.\n\n',
    items: unplannedLines(report)
      .filter(({ upstream }) => !upstream)
      .map((line) => `- ${code(line.id)}: ${whyUnplanned(line)}`),
    tail: '',
    left: (n) => count(n, 'unplanned line'),
  };
}

function whyUnplanned({ notes, waitingOn, problem }: LineReport): string {
  const deferred = notes?.['planned after merge'];
  if (deferred !== undefined) return `planned after the merge, because ${message(deferred)}.`;
  if (problem) return message(problem.message);
  return waitingOn === undefined ? 'not planned.' : `waits for line ${code(waitingOn)}.`;
}

/** The deletions and replacements of all lines. In a long list the rarest types lead, so that a cut cannot hide the one database. */
export function destructiveBlock(report: RunReport): Omit<Block, 'rank'> {
  const changes = listedChanges(report).filter(destroysResource);
  const byType = Map.groupBy(changes, ({ label }) => resourceType(label));
  const listed = isLong(changes)
    ? [...byType.values()].sort((one, other) => countOf(one) - countOf(other)).flat()
    : changes;
  const withLine = listed.map((change) => ({ ...change, needsLine: true as const }));
  return {
    head: `\n**Destroys ${count(countOf(changes), 'resource')}**\n\n`,
    ...rowsOf(withLine, isLong(changes) ? markdownRows : wholeRows),
    left: (_n, weight) => count(weight, 'deletion or replacement', 'deletions or replacements'),
  };
}

export const destroysResource = (change: PlannedChange): boolean => isDestructive(change.type) && !isOutput(change);

const rowsOf = (changes: readonly PlannedChange[], markup: RowMarkup): Pick<Block, 'items' | 'weights' | 'tail'> => ({
  // Two spaces make a line break.
  items: changeRows(changes, markup).map((row) => `${row}  `),
  weights: changes.map(({ count = 1 }) => count),
  tail: '',
});

const changedLines = ({ lines }: RunReport): LineReport[] => lines.filter((line) => lineChanges(line).length > 0);

const maxLinesWithoutTable = 3;

/** Counts each line's changes, so that none goes unmentioned if its rows are cut. Lines that destroy come first. */
export function countsTable(report: RunReport): Omit<Block, 'rank'> {
  const lines = changedLines(report).map((line) => ({ id: line.id, changes: lineChanges(line) }));
  const rows = lines
    .toSorted((one, other) => Number(other.changes.some(destroysResource)) - Number(one.changes.some(destroysResource)))
    .map(({ id, changes }) => `| ${code(id)} | ${countsOf(changes, markdownRows)} |`);
  return {
    head: '\n| Line | Changes |\n|---|---|\n',
    items: lines.length > maxLinesWithoutTable ? rows : [],
    tail: '',
    left: (n) => `${count(n, 'row')} of the table`,
  };
}

/** Each line's other changes, with its outputs last. */
export function lineBlocks(report: RunReport): Omit<Block, 'rank'>[] {
  return changedLines(report).map((line) => {
    const changes = listedChanges({ lines: [line] })
      .filter((change) => !destroysResource(change))
      .toSorted((one, other) => Number(isOutput(one)) - Number(isOutput(other)));
    return {
      head: `\n**Line ${code(line.id)}:** ${countsOf(lineChanges(line), markdownRows)}\n\n`,
      ...rowsOf(changes, wholeRows),
      left: (_n, weight) => `${count(weight, 'change')} of ${code(line.id, 40)}`,
    };
  });
}
