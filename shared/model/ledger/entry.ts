import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { ProviderBlock, RecipeRef } from '../config/plan.ts';
import type { AbandonedJob, ToolRecord } from '../iac/tool-record.ts';
import type { Recall } from '../op/resource.ts';
import type { ActionEntry } from './action-entry.ts';
import type { CommandEntry } from './command-entry.ts';
import { type Identity, identityHash } from './identity.ts';
import type { StackEntry } from './stack-entry.ts';

/**
 * The ledger's record of one resource, with enough data to find, compare and delete it without the plan file. Values appear only as
 * fingerprints or ciphertext, with keys stored elsewhere.
 */
export interface Entry {
  readonly adapter: string;
  readonly op: string;
  readonly opVersion: number;
  /** The recipe that produced `key`, to detect an edit that would change it. */
  readonly recipe?: RecipeRef;
  /** The provider block from the plan file, used to call the provider. */
  readonly provider: ProviderBlock;
  /** The block resolved to the provider's ids, for identity. */
  readonly account: Readonly<Record<string, string>>;
  readonly key: string;
  /** Absent for an intent, or if the id contains a secret. The resource is then looked up by key. */
  readonly id?: string;
  readonly label: string;
  /** Fingerprint of the plan-controlled state when it was last in sync. */
  readonly fingerprint?: Fingerprint;
  /** Recorded with `keep`, so the fingerprint does not cover the value. */
  readonly kept?: true;
  /** The line wrote the value and later switched to `keep`. The fingerprint is still that of the written value. */
  readonly nowKept?: true;
  /** `intent`: recorded before a create is sent. `adopted`: existed before, and is never deleted by Lockkeeper. */
  readonly createdBy: 'lockkeeper' | 'adopted' | 'intent';
  /** Expected fingerprint after the write in progress. Live state that matches it is our own interrupted write, not drift. */
  readonly expectedFingerprint?: Fingerprint;
  /** When the write in progress started, epoch ms. */
  readonly begunAt?: number;
  /** The run that created the resource, or last tried to. */
  readonly run: string;
  /** The lease fence at creation. */
  readonly fence: number;
  /** Sortable id that gives the creation order across lines. */
  readonly sequence: string;
  /** Fingerprints of the last written secrets, by reference. Used to detect rotation and to tell a destroy what to mask. */
  readonly secretFingerprints?: Readonly<Record<string, Fingerprint>>;
  /** Fingerprint of the last written state, for comparison with the plan when the provider hides the value. */
  readonly wrote?: Fingerprint;
  /** Fingerprints of the last sent inputs that the provider does not return, by path. */
  readonly sent?: Readonly<Record<string, Fingerprint>>;
  /** Fingerprints of the last written values that were not secret, by path. A diff may show a live value that matches. */
  readonly literals?: Readonly<Record<string, Fingerprint>>;
  /** The run that last updated the resource. Lets a failed run list the updates that it did not undo. */
  readonly updatedBy?: string;
  /** The value before that run's update. */
  readonly previous?: PreviousValue;
  /** The last value written to a write-only resource. Becomes `previous` on the next update. */
  readonly copy?: WrittenCopy;
  /** When the resource was last known to match this entry, ISO 8601. Absent if its create never finished. */
  readonly cleanAt?: string;
  /** Data that the op needs, besides key and id, to find and delete the resource. */
  readonly recall?: Recall;
  /** Key of the parent object that must be locked before writing the resource. */
  readonly parent?: string;
  readonly orphan?: true;
  /** The line uses a resource that another scope owns (P10). `createdBy` is then `adopted`, so nothing deletes the resource through this entry. */
  readonly use?: true;
  /** Fingerprints of the once-only outputs returned when the resource was created. */
  readonly onceFingerprints?: Readonly<Record<string, Fingerprint>>;
  /** Those outputs, encrypted with the long-lived key, and the environment of the run that received them. */
  readonly onceOutputs?: { readonly sealed: string; readonly environment: string };
  /** Fingerprints of other lines' once-only outputs used in the last write, by reference. */
  readonly onceInputs?: Readonly<Record<string, Fingerprint>>;
  /** Fingerprints of written values that contained a once-only output, so that they can be masked when read back. */
  readonly onceValues?: readonly Fingerprint[];
  /** Set by a run that recreates the resource. The deletion is not drift, and a rollback keeps the replacement. */
  readonly replaces?: { readonly run: string; readonly id: string; readonly before?: Fingerprint };
  /** The redeploy group that may not have picked up the last write yet (P8). Cleared by the redeploy. */
  readonly redeployDue?: string;
  /** The provider's time of that write, epoch ms: only a newer build has the value. */
  readonly redeployAfter?: number;
  /** An adopted resource's value before the first overwrite. A destroy restores it. */
  readonly original?: Original;
  /** The run that started deleting the resource despite drift. Stored so that the drift is still reported after a crash. */
  readonly deletedThough?: string;
  /** The user who allowed the adoption, if an override was needed. */
  readonly lift?: { readonly by: string; readonly at: string };
  /** The line that this entry is being moved from (P4). While that line still has the entry, the next job finishes the move. */
  readonly takenFrom?: string;
  /** Set for a manual step, which has no provider resource and no claim. `undo` is masked. */
  readonly manual?: {
    readonly title: string;
    readonly undo?: string;
    /** Confirmed by a user, or verified at the provider. */
    readonly how: 'confirmed' | 'verified';
    /** Login of the user who confirmed. */
    readonly by?: string;
    readonly at: string;
    /** A run has since asked for other instructions, or for the undo. `warnedIn` is the run that reported this after a revert. */
    readonly otherShown?: { readonly warnedIn?: string };
  };
  /** Set for a stack. Holds everything needed to destroy it without the plan file. */
  readonly stack?: StackEntry;
  /** Set for a command line, which has no claim. */
  readonly command?: CommandEntry;
  /** Set for a one-time action, which has no claim. `fingerprint` is then that of its trigger, and absent if its last request failed. */
  readonly action?: ActionEntry;
}

/** The fields of an entry that describe its value. A restore puts them back with the value. */
export const valueFields = [
  'fingerprint',
  'wrote',
  'literals',
  'kept',
  'nowKept',
  'cleanAt',
  'updatedBy',
  'recall',
  'secretFingerprints',
  'onceInputs',
  'onceValues',
] as const;

export type RecordedValue = Pick<Entry, (typeof valueFields)[number]>;

/** What a resource held before the run in `Entry.updatedBy` updated it. */
export interface PreviousValue {
  readonly run: string;
  readonly fence: number;
  /** Finds the resource and selects the fields that `before` and `after` cover. */
  readonly id?: string;
  readonly recall?: Recall;
  /** The live state before the update. */
  readonly before: Fingerprint;
  /** The live state after it. Absent until the write is confirmed. */
  readonly after?: Fingerprint;
  /** Encrypted under the long-lived key, for this resource only. Absent if the value could not be read. */
  readonly sealed?: string;
  readonly recorded: RecordedValue;
  /** The update before this one, so that a failed follow-up does not prevent undoing it. One level is kept. */
  readonly earlier?: PreviousValue;
  /** Lines whose outputs the new value contains. */
  readonly sources: readonly string[];
  /** The redeploy group that needs a build after a restore. */
  readonly redeploy?: string;
  /** When an unconfirmed update or restore began, epoch ms. */
  readonly pendingSince?: number;
  /** The run that began a restore, and the live state it found. */
  readonly restoring?: { readonly run: string; readonly found: Fingerprint };
}

/** The value last written to a write-only resource, encrypted. Valid while the live state has the fingerprint `of`. */
interface WrittenCopy {
  readonly of: Fingerprint;
  readonly sealed: string;
}

/** A resource's state before Lockkeeper first overwrote it. */
export interface Original {
  /** The provider's id at that time. A resource recreated outside Lockkeeper has a different one. */
  readonly id: string;
  /** Fingerprint of the state. */
  readonly of: Fingerprint;
  /** The value, encrypted with the long-lived key and the identity as associated data. Absent if the provider hides it. */
  readonly sealed?: string;
}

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
export const isOneTimeEntry = (entry: Entry): boolean => (entry.manual ?? entry.action ?? entry.command) !== undefined;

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
