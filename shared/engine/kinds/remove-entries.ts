import type { Entry, EntryOf } from '../../model/ledger/entry.ts';
import type { LineKindName } from '../../model/op/line-kind.ts';
import { type EntryRemoval, type LedgerReadContext, previewRemoval } from '../remove/removal.ts';
import type { OneTimeUndoResult, UndoContext, UndoEntry } from '../remove/undo-line.ts';
import { finishOneTimeUndo, undoLine } from '../remove/undo-line.ts';
import type { EntryFilter } from '../restore/selection.ts';
import type { UndoJob, Undone } from './line-kind.ts';

/** Whether removing the entries now would do nothing that was not approved. */
export async function isRemovalApproved(
  job: UndoJob,
  only: EntryFilter,
  preview: (entry: Entry) => EntryRemoval | Promise<EntryRemoval>,
): Promise<boolean> {
  // mutation-point: undo.check-line-effects
  if (job.mayWrite && !job.mayWrite(...(await previewRemoval(job, only, preview)).effects)) return false;
  return true;
}

/** How one entry of a kind without a target is removed. */
export interface OneTimeRemoval<Kind extends LineKindName> {
  readonly kind: Kind;
  preview(context: LedgerReadContext, entry: EntryOf<Kind>): EntryRemoval | Promise<EntryRemoval>;
  undo(context: UndoContext, entry: EntryOf<Kind>): Promise<OneTimeUndoResult>;
}

/** Undoes the selected entries of one such kind, newest first, once all their effects are known to be approved. */
export async function removeEntries<Kind extends LineKindName>(
  job: UndoJob,
  undone: Undone,
  { kind, preview, undo }: OneTimeRemoval<Kind>,
): Promise<Undone> {
  const only = (entry: Entry): boolean => entry.kind === kind && job.removes(entry);
  if (!job.ledger.entries.some(only)) return undone;
  if (job.blocked) return { ...undone, problem: job.blocked };
  if (!(await isRemovalApproved(job, only, (entry) => preview(job, entry as EntryOf<Kind>))))
    return { ...undone, planStale: true };
  const undoEntry: UndoEntry = async (context, entry, before) =>
    finishOneTimeUndo(context, entry, before, await undo(context, entry as EntryOf<Kind>));
  return { ...undone, ...(await undoLine(job, only, job.mayWrite, job.mayLeave, undoEntry)) };
}
