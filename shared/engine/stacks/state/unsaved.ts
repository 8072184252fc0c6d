/** Tracks the applies that may have created resources which their stack's state does not hold. */

import { advised } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { isEmptyState, type StateFacts } from '../../../model/iac/state-facts.ts';
import type { StackChange } from '../../../model/iac/tool-work.ts';
import type { StackEntry, UnsavedApply } from '../../../model/ledger/stack-entry.ts';
import type { Run } from '../../../model/run/run.ts';
import { unsavedStateStep } from '../../../store/tool-jobs/unsaved-state.ts';
import { forgetStep } from './state-problem.ts';

const maxRemembered = 5;

export const hasCreates = (changes: readonly StackChange[]): boolean =>
  changes.some(({ type, actions }) => type !== 'output' && actions.includes('create'));

/** Marks an empty state as unsure: a user may still push the unsaved copy, and the state then remains this stack's. */
function withList(entry: StackEntry, list: readonly UnsavedApply[]): StackEntry {
  const { unsaved: _unsaved, ...stack } = entry.record;
  if (list.length === 0) return { ...entry, record: stack };
  const { observed } = stack;
  const open = observed && isEmptyState(observed) && { observed: { ...observed, unsure: true as const } };
  return { ...entry, record: { ...stack, ...open, unsaved: list.slice(-maxRemembered) } };
}

/**
 * Records an apply whose state was not saved. Not for a line in a cluster, whose jobs search for its objects instead.
 * @param line the line of the run that has a copy of the state, if one was kept.
 */
export function withUnsaved(entry: StackEntry, run: string, commit: string, line?: string): StackEntry {
  const { root, observed, unsaved = [] } = entry.record;
  if (root.name !== undefined) return entry;
  const copy = line !== undefined && {
    line,
    serial: observed?.serial ?? 0,
    ...((!observed || observed.unsure) && { mayBeLater: true as const }),
  };
  const isKnown = unsaved.some((apply) => apply.run === run);
  // The push of the missing state would look like an apply outside Lockkeeper.
  return withList(withoutValues(entry), isKnown ? unsaved : [...unsaved, { run, commit, ...copy }]);
}

export function withoutValues(entry: StackEntry): StackEntry {
  const { values: _values, ...stack } = entry.record;
  return { ...entry, record: stack };
}

export interface LaterJob {
  /** The state's serial before it. */
  readonly from?: number | undefined;
  readonly createdNothing?: boolean;
  /** Set if it applied this commit in full. */
  readonly completed?: string | undefined;
}

/** Whether the unsaved copy was pushed. Nothing else can have raised the serial since that apply. */
const isPushed = ({ serial, mayBeLater }: UnsavedApply, found = 0): boolean =>
  serial !== undefined && !mayBeLater && found > serial;

/**
 * Drops the applies whose resources proved to be in the state. After a job that may have created them a second time, nothing can prove that.
 * @param entry with the state as the job left it.
 */
export function afterLaterJob(entry: StackEntry, { from, createdNothing, completed }: LaterJob): StackEntry {
  const { unsaved, observed } = entry.record;
  if (!unsaved) return entry;
  const open = unsaved.flatMap((apply): UnsavedApply[] => {
    const { run, commit, serial } = apply;
    if (isPushed(apply, from) || (createdNothing && commit !== undefined && commit === completed)) return [];
    if (!createdNothing) return [{ run }];
    return [serial === (observed?.serial ?? 0) ? apply : { run, ...definedFields({ commit }) }];
  });
  return withList(entry, open);
}

/** Whether a destroy has to see the state first, to tell whether a kept copy was pushed. */
export const awaitsPush = ({ record: stack }: StackEntry): boolean =>
  stack.unsaved?.some(({ serial }) => serial !== undefined) === true;

/** Refuses a destroy while the kept copy can still be pushed. Afterwards the backend would reject it as outdated. */
export function notPushed(run: Run, line: string, entry: StackEntry, found: StateFacts): Problem | undefined {
  const { label, record: stack } = entry;
  const apply = stack.unsaved?.find(({ serial }) => serial !== undefined && (found.serial ?? 0) <= serial);
  if (!apply) return undefined;
  return {
    code: 'STATE_CHANGED',
    message: `The state of ${label} lacks what run ${apply.run.slice(0, 12)} created, because that run could not save it. Nothing was destroyed.`,
    ...advised(
      { ...unsavedStateStep(apply.run, apply.line ?? line), note: undefined },
      { verb: 'retry', run: run.id, first: 'push it to the backend' },
      { ...forgetStep(line, run, entry), to: 'delete the resources yourself instead' },
    ),
    details: { change: 'outdated' },
  };
}

/** Says what a destroy leaves open, if anything. */
export function unsavedText({ label, record: stack }: StackEntry): string | undefined {
  const runs = [...new Set(stack.unsaved?.map(({ run }) => run.slice(0, 12)))];
  if (runs.length === 0) return undefined;
  return `${label} (run ${runs.join(' or ')} may have created resources that are not in its state; any such resources remain: look for them, and delete them by hand)`;
}
