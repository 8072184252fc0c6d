import { hasWrites } from '../../../shared/iac/values/compare-changes.ts';
import type { StackChange, StackPlan } from '../../../shared/model/iac/tool-work.ts';
import type { StackContext } from './driver.ts';

/**
 * Adds what an apply would only record, and the tool's own plan calls no change. Such a record must not make a run wait or
 * meet a rule, so it is a change only if nothing else would save it and the run allows that. Otherwise it is a note.
 */
export function listStateOnly(
  { work, log }: Pick<StackContext, 'work' | 'log'>,
  changes: readonly StackChange[],
  stateOnly: readonly StackChange[],
): Pick<StackPlan, 'changes' | 'stateOnly'> {
  if (work.destroys || stateOnly.length === 0) return { changes };
  if (work.listsStateOnly && !hasWrites(changes)) return { changes: [...changes, ...stateOnly] };
  return { changes, stateOnly: stateOnly.map(({ address, paths }) => log.mask(`${address} (${paths.join(', ')})`)) };
}
