/** A partial run plans or applies only the lines that `--only` names and those that they depend on. */

import type { Selection } from '../../../../events/selection.ts';
import { hasPurpose, selectionOf, type WithPurpose } from './purpose.ts';

/** The lines that a partial run does not cover. */
interface LeftOut {
  readonly count: number;
  /** The first ids, in the plan's order. */
  readonly lines: readonly string[];
}

/** What a partial run found when it compared its selection with the plan file and the ledger. */
export interface Coverage {
  readonly leftOut: LeftOut;
  /** Ledger lines that are no longer in the plan file. Every other line that the run lacks was only left out. */
  readonly removed: readonly string[];
}

/** `leftOut` is absent if the run ended before it read its plan. */
export type ReportedSelection = Selection & { readonly leftOut?: LeftOut };

export const isPartialRun = (run: WithPurpose): boolean => selectionOf(run) !== undefined;

/** A partial run that repeats an upstream environment's `verify` lines. It reports like a release (P14). */
export const isVerification = (run: WithPurpose): boolean => hasPurpose(run, 'verification');

/** Whether `--target` limits the line to some of its resources. */
export function isTargeted(run: WithPurpose, line: string): boolean {
  const { only, target } = selectionOf(run) ?? {};
  return target !== undefined && only?.[0] === line;
}

/** For a line that the run lacks: whether it is still in the plan file, and so keeps what it has. */
export const isOutsideSelection = (coverage: Coverage | undefined, line: string): boolean =>
  coverage !== undefined && !coverage.removed.includes(line);

/** Whether two runs cover the same lines and resources. */
export const isSameSelection = (left: Selection | undefined, right: Selection | undefined): boolean =>
  JSON.stringify([left?.only, left?.target, left?.replace]) ===
  JSON.stringify([right?.only, right?.target, right?.replace]);
