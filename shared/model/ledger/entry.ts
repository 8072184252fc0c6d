import type { AbandonedJob, ToolRecord } from '../iac/tool-record.ts';
import { type LineKindName, traitsOfKind } from '../op/line-kind.ts';
import type { ActionEntry } from './action-entry.ts';
import type { CommandEntry } from './command-entry.ts';
import { type Identity, identityHash } from './identity.ts';
import type { ManualEntry } from './manual-entry.ts';
import type { ResourceEntry } from './resource-entry.ts';
import type { StackEntry } from './stack-entry.ts';

/** The ledger's record of one thing that a line manages or did, with enough data to remove it without the plan file. */
export type Entry = ResourceEntry | ActionEntry | ManualEntry | CommandEntry | StackEntry;

export type EntryOf<Kind extends LineKindName> = Extract<Entry, { readonly kind: Kind }>;

/** What a removal or rollback did, as lists of display labels. */
export interface UndoOutcome {
  readonly destroyed: readonly string[];
  /** Dropped from the ledger but left in place, with the reason: adopted, or recreated or moved outside Lockkeeper. */
  readonly kept: readonly string[];
  /** Deleted despite changes made outside Lockkeeper. */
  readonly changedOutside: readonly string[];
  /** Those of `destroyed` that were not found, at an API that may hide them. */
  readonly notFound?: readonly string[];
  /** Restored to their previous values. These stay in the ledger. */
  readonly restored?: readonly string[];
  /** What the tool jobs of the removal noticed, as masked sentences. */
  readonly warnings?: readonly string[];
}

/** The part of the ledger that one line owns; one table item. */
export interface LedgerLine {
  readonly line: string;
  readonly adapter: string;
  readonly op: string;
  /** The line's dependencies when it was last prepared, and former ones that it may still use. Destroy and rollback follow them in reverse. */
  readonly needs: readonly string[];
  readonly entries: readonly Entry[];
  /** The environment that the line writes to. */
  readonly writes?: string;
  /** Other environments that the line wrote to earlier and may still have resources in. Kept until the line is empty. */
  readonly wrote?: readonly string[];
  /** Whether policy protected any of those environments when the line was last prepared. A destroy falls back on this if the policy is unreadable. */
  readonly protected?: boolean;
  /** The outcome so far of a run's removal, saved with each entry change so that it survives a crash. The next run's write clears it. */
  readonly undoOutcome?: UndoOutcome & { readonly run: string };
  /** The tool job for the line's stack, recorded before it starts so that the next lease holder finds it while fencing (P9). */
  readonly external?: ToolRecord;
  /** The outcome of a tool job that outlived its run. The line's next job reports and clears it. */
  readonly left?: AbandonedJob;
  /** The `writeId` at creation, which distinguishes a line from a deleted predecessor with the same id. */
  readonly born?: string;
  /** The `writeId` of the last content write. Fencing does not change it. */
  readonly version: string;
  readonly fence: number;
  /** Run of the last content write. */
  readonly lastRun: string;
}

/** All environments that the lines write or have written to, sorted and unique. */
export const writtenEnvironments = (...lines: readonly Pick<LedgerLine, 'writes' | 'wrote'>[]): string[] =>
  [...new Set(lines.flatMap(({ writes, wrote = [] }) => (writes === undefined ? wrote : [writes, ...wrote])))].sort();

/** Whether the entry is a manual step, action or command. These have no claim, and no lookup or rollback. */
export const isOneTimeEntry = (entry: Entry): boolean => !traitsOfKind(entry).hasTarget;

/** The line's entry with this identity, if it is of this kind. */
export function entryOfKind<Kind extends LineKindName>(
  kind: Kind,
  line: Pick<LedgerLine, 'entries'> | undefined,
  identity: Identity,
): EntryOf<Kind> | undefined {
  const entry = entryOf(line, identity);
  return entry?.kind === kind ? (entry as EntryOf<Kind>) : undefined;
}

export const entriesOfKind = <Kind extends LineKindName>(
  kind: Kind,
  line: Pick<LedgerLine, 'entries'> | undefined,
): EntryOf<Kind>[] => (line?.entries ?? []).filter((entry): entry is EntryOf<Kind> => entry.kind === kind);

export function entryOf(line: Pick<LedgerLine, 'entries'> | undefined, identity: Identity): Entry | undefined {
  const wanted = identityHash(identity);
  return line?.entries.find((entry) => entry.key === identity.key && identityHash(entry) === wanted);
}

/** Whether a line lost entries without a write, since a write would have changed its version. */
export const hasLostEntries = (stored: LedgerLine, recorded: LedgerLine): boolean =>
  stored.version === recorded.version && stored.entries.length < recorded.entries.length;

/** How many resources the lines manage. Uses of other scopes' resources do not count. */
export const countManaged = (ledger: readonly Pick<LedgerLine, 'entries'>[]): number =>
  ledger.reduce((count, { entries }) => count + entries.filter(({ use }) => !use).length, 0);

export const isIntent = (entry: Entry): boolean => entry.createdBy === 'intent';
/** Whether the resource is still managed but no line declares it. */
export const isOrphan = (entry: Entry): boolean => entry.orphan === true;

/** A held lease: the fence that writes carry, and the local time by which they must finish. */
export interface HeldLease {
  readonly fence: number;
  readonly deadline: number;
}
