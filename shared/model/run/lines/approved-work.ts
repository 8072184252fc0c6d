/** Every approved effect ends as applied, as found already true in its run, or as not done in a run that fails (I14). */

import type { Problem } from '../../../errors/error.ts';
import { isWrite } from '../../approval/effect.ts';
import type { LineSpec } from './line-spec.ts';
import type { RunLine } from './run-line.ts';

export const hasApprovedWrites = ({ approved }: Pick<LineSpec, 'approved'>): boolean =>
  approved?.some(isWrite) === true;

/** An effect that waited for an output may change nothing once the value is known, and a `todo` is a person's to do. */
export const hasCertainWrites = ({ approved = [] }: Pick<LineSpec, 'approved'>): boolean =>
  approved.some((effect) => isWrite(effect) && effect.action !== 'todo' && effect.waitsFor.length === 0);

export const notApplied = (line: string): Problem => ({
  code: 'NOT_APPLIED',
  message: `The approved changes to line ${line} were not applied.`,
});

const doneStatuses: ReadonlySet<string | undefined> = new Set(['applied', 'unchanged', 'destroyed']);

/** For a run that would otherwise be complete: the first line with approved writes that did not end as done. */
export function findUnapplied(lines: readonly RunLine[]): Problem | undefined {
  const line = lines.find(({ spec, result }) => hasApprovedWrites(spec) && !doneStatuses.has(result?.status));
  return line && notApplied(line.spec.id);
}
