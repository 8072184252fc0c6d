import type { StackResult } from '../../model/iac/tool-work.ts';
import { stackEntryOf } from '../../model/kinds/stack.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import { unsavedStateStep } from '../../store/tool-jobs/unsaved-state.ts';
import { planNotes } from './job/cluster-notes.ts';
import { listAddresses, partialApplyNotes } from './job/problem.ts';
import { revertedDriftNotes } from './job/reverted-drift.ts';
import type { StackApplyContext } from './state/record.ts';

/** The notes of a successful apply. @param drift the edits that it may have overwritten. */
export function appliedNotes(
  { ledger, resolved, line }: StackApplyContext,
  outcome: Extract<StackResult, { did: 'applied' }>,
  drift: readonly DriftItem[],
): Record<string, string> {
  const entry = stackEntryOf(ledger, resolved.identity);
  // The server has checked every change by now.
  const changes = outcome.changes.map(({ unvalidated: _unvalidated, ...change }) => change);
  const edited = new Set(drift.map(({ resource }) => resource.label ?? resource.key));
  const records = outcome.plan?.drift.filter(({ address }) => edited.has(address)) ?? [];
  return {
    ...(line.spec.adapter === 'terraform'
      ? revertedDriftNotes(records, changes)
      : edited.size > 0 && { reconciled: listAddresses([...edited]) }),
    ...planNotes({ ...outcome.plan, ...outcome, changes }),
    ...(entry?.record.takesOver && { adopted: entry.label }),
    ...(outcome.differs.length > 0 && { differs: listAddresses(outcome.differs) }),
    ...(ledger.left && earlierJobNotes(ledger.left)),
  };
}

/** What to do about the state that an earlier job could not save. */
export const earlierJobSteps = ({ ledger: { left }, line: { spec } }: StackApplyContext): Pick<LineResult, 'next'> =>
  left?.unsavedState
    ? { next: [{ ...unsavedStateStep(left.run, spec.id), to: `retrieve the unsaved state of line ${spec.id}` }] }
    : {};

/** Notes about a tool job that outlived its run. */
function earlierJobNotes({
  run,
  did,
  done,
  notDone,
  unsavedState,
}: NonNullable<LedgerLine['left']>): Record<string, string> {
  const what =
    did === 'applied' ? 'applied this stack' : did === 'failed' ? 'failed' : `ended without a result (${did})`;
  const more = partialApplyNotes({ ...(done ? { done } : {}), ...(notDone ? { notDone } : {}) });
  const toolResult = Object.entries(more).map(([name, text]) => `; ${name}: ${text}`);
  return {
    'earlier job': `the tool job of run ${run.slice(0, 12)} ${what}${toolResult.join('')}`,
    ...(unsavedState ? { 'unsaved state': 'Lockkeeper kept an encrypted copy' } : {}),
  };
}
