import type { Entry } from '../../model/ledger/entry.ts';
import { previewRemoval } from '../remove/removal.ts';
import { undoLine } from '../remove/undo-line.ts';
import type { EntryFilter } from '../restore/selection.ts';
import type { UndoJob, Undone } from './line-kind.ts';

/** Whether removing the entries now would do nothing that was not approved. */
export async function isRemovalApproved(job: UndoJob, only: EntryFilter): Promise<boolean> {
  // mutation-point: undo.check-line-effects
  if (job.mayWrite && !job.mayWrite(...(await previewRemoval(job, only)).effects)) return false;
  return true;
}

/** Undoes the selected entries that `holds` accepts, newest first, once all their effects are known to be approved. */
export async function removeEntries(job: UndoJob, undone: Undone, holds: EntryFilter): Promise<Undone> {
  const only = (entry: Entry): boolean => holds(entry) && job.removes(entry);
  if (!job.ledger.entries.some(only)) return undone;
  if (job.blocked) return { ...undone, problem: job.blocked };
  if (!(await isRemovalApproved(job, only))) return { ...undone, planStale: true };
  return { ...undone, ...(await undoLine(job, only, job.mayWrite, job.mayLeave)) };
}
