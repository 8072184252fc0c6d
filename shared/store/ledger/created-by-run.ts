import { type Entry, isIntent, isOneTimeEntry } from '../../model/ledger/entry.ts';
import type { Head } from './head.ts';

/**
 * Selects the entries that a run created in any round and may roll back (P4). Excludes adopted resources, replacements that a user requested,
 * manual steps, one-time actions, and anything that another finalized run has since reported as managed.
 */
export function createdByRun(run: string, head: Head | undefined): (entry: Entry) => boolean {
  const reportedUpTo = finalizedFence(run, head);
  // mutation-point: rollback.select-entries
  return (entry) =>
    entry.run === run &&
    entry.createdBy !== 'adopted' &&
    entry.replaces?.run !== run &&
    !isOneTimeEntry(entry) &&
    (isIntent(entry) || entry.fence > reportedUpTo);
}

/** The highest fence under which another run was finalized; 0 if there is none. */
export function finalizedFence(run: string, head: Head | undefined): number {
  const others = [head?.settled, head?.settledBefore].filter((settled) => settled !== undefined && settled.run !== run);
  return Math.max(0, ...others.map((settled) => settled?.fence ?? 0));
}
