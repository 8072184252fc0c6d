/** Wording for the lines that a run with `on_failure: continue` goes on without. Plain text, which the caller must escape. */

import { leftOutLines } from '../../../model/run/on-failure.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { count } from '../labels.ts';

const maxNames = 10;

const listed = (names: readonly string[]): string =>
  names.slice(0, maxNames).join(', ') + (names.length > maxNames ? ` and ${names.length - maxNames} more` : '');

/** For a title, as in `1 line failed` and `2 blocked`. */
export function leftOutCounts(report: RunReport): string[] {
  const { failed, held } = leftOutLines(report);
  const word = report.status === 'awaiting' ? 'blocked' : 'skipped';
  return [
    ...(failed.length > 0 ? [`${count(failed.length, 'line')} failed`] : []),
    ...(held.length > 0 ? [`${held.length} ${word}`] : []),
  ];
}

/** Tells approvers what their approval does not cover. Undefined if it covers every line. */
export function leftOutText(report: RunReport): string | undefined {
  const { failed, held } = leftOutLines(report);
  if (failed.length === 0) return undefined;
  const names = listed(failed.map(({ id, problem }) => (problem ? `${id} (${problem.code})` : id)));
  const blocked = held.length > 0 ? ` Blocked by that: ${listed(held.map(({ id }) => id))}.` : '';
  return `Failed: ${names}.${blocked} Only the other lines are applied, and the run ends as failed.`;
}
