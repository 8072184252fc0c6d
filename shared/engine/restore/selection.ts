import { type Entry, isIntent, isOneTimeEntry } from '../../model/ledger/entry.ts';
import type { Run, WithOptions } from '../../model/run/run.ts';
import { finalizedFence } from '../../store/ledger/created-by-run.ts';
import type { Head } from '../../store/ledger/head.ts';

export type EntryFilter = (entry: Entry) => boolean;

const isUpdateOf = (run: string, entry: Entry): boolean =>
  entry.updatedBy === run && !isOneTimeEntry(entry) && !isIntent(entry) && entry.stack === undefined;

/** The updates that `undo --restore` reverts. */
export function restoredByUndo({ request }: WithOptions): EntryFilter {
  const { undo, restore } = request.options;
  return (entry) => restore === true && undo !== undefined && isUpdateOf(undo, entry);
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
