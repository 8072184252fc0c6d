/** What code that handles every kind of line may know about a ledger entry. */

import type { StateVersion } from '../iac/tool-work.ts';
import type { CredentialSource } from '../ledger/command-entry.ts';
import type { Entry } from '../ledger/entry.ts';
import type { Identity } from '../ledger/identity.ts';
import type { StoredRequest } from '../op/kinds.ts';
import type { LineRollback } from '../run/purpose/rollback.ts';

export interface EntryFacts {
  /** What its removal takes. `notice`: nothing can be done, but the user has to hear of that. */
  readonly removal: 'nothing' | 'notice' | 'request' | 'person' | 'program';
  /** What its removal would run or send. Rules compare it between releases. */
  readonly removalCode?: unknown;
  /** For what cannot be reverted: how a report says that it happened, and the runs in which it may have. */
  readonly happened?: { readonly text: string; readonly runs: readonly (string | undefined)[] };
  /** The run that last sent or ran it, and whether that is known to have succeeded. */
  readonly lastAttempt?: { readonly run: string; readonly hasSucceeded?: boolean };
  /** The outputs of that attempt, which a rollback to its release gives to other lines. */
  readonly released?: LineRollback['released'];
  /** The paths of the watched files that it ran with. */
  readonly files?: readonly string[];
  /** It tells what has run on a database, which matters if its line comes back. */
  readonly remembersDatabase?: boolean;
  /** No line declares it. It is removed just before the entry with this `sequence`. */
  readonly awaits?: string | undefined;
  /** The `sequence` of each entry that it continues, as after a move to another folder. */
  readonly continues?: readonly string[] | undefined;
  /** The commit that it was last applied from, if it records that itself. */
  readonly commit?: string;
  /** A run that failed has left something of its own to remove. */
  readonly hasLeftovers?: boolean;
  /** The version of the tool's state after its last apply. */
  readonly stateVersion?: StateVersion | undefined;
  /** The lineage of that state, as it was last read. */
  readonly lineage?: string | undefined;
  readonly isInCluster?: boolean;
  /** The run, with its fence, whose rollback can return it to an earlier revision. */
  readonly restorableBy?: { readonly run: string; readonly fence: number } | undefined;
  /** The requests that its removal sends. They name what it made. */
  readonly undoRequests?: readonly StoredRequest[];
  /** The keys of the objects in the bucket that it refers to. */
  readonly objects?: readonly string[];
  /** The lines whose credentials its removal gets. */
  readonly credentialSources?: readonly CredentialSource[];
}

/** @param context gives the ciphertext's associated data for the entry's identity. */
export type ConvertCiphertext = (sealed: string, context: (identity: Identity) => string) => string;

export interface EntryKind<E extends Entry> {
  describe(entry: E): EntryFacts;
  /** The entry with each of its ciphertexts converted, for a move to another store or key. */
  withCiphertexts(entry: E, convert: ConvertCiphertext): E;
  /** The ciphertexts that no apply could make again, so that their keys must not be retired. */
  neededCiphertexts(entry: E): readonly (string | undefined)[];
}

export const withoutCiphertexts = {
  withCiphertexts: <E extends Entry>(entry: E): E => entry,
  neededCiphertexts: (): readonly string[] => [],
};

export const convertSealed = <Holder extends { readonly sealed?: string }>(
  holder: Holder,
  convert: ConvertCiphertext,
  context: (identity: Identity) => string,
): Holder => (holder.sealed === undefined ? holder : { ...holder, sealed: convert(holder.sealed, context) });
