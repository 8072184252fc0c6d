import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { type Entry, isIntent } from '../../model/ledger/entry.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { purposeIf, type WithPurpose } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { finalizedFence } from '../../store/ledger/created-by-run.ts';
import type { Head } from '../../store/ledger/head.ts';

export type EntryFilter = (entry: Entry) => boolean;

const isUpdateOf = (run: string, entry: Entry): boolean =>
  entry.updatedBy === run && traitsOfKind(entry).hasObjects && !isIntent(entry);

/** The updates that `undo --restore` reverts. */
export function restoredByUndo(run: WithPurpose): EntryFilter {
  const undo = purposeIf(run, 'undo');
  return (entry) => undo?.restore === true && isUpdateOf(undo.run, entry);
}

/** The releases in a cluster that a failed run returns to their previous revision. */
export function releasesToRestore({ id }: Pick<Run, 'id'>, head: Head | undefined): EntryFilter {
  const settled = finalizedFence(id, head);
  return (entry) => {
    const { restorableBy } = describeEntry(entry);
    return restorableBy?.run === id && restorableBy.fence > settled;
  };
}

/** The updates that a failed run reverts. One that another run has since reported as applied stays, as a creation does. */
export function restoredByRollback(
  { id, settings }: Pick<Run, 'id' | 'settings'>,
  head: Head | undefined,
): EntryFilter {
  const settled = finalizedFence(id, head);
  return (entry) =>
    settings.rollback === 'restore' &&
    isUpdateOf(id, entry) &&
    (entry.previous === undefined || entry.previous.fence > settled);
}
