import type { RecordEntry } from './resource-entry.ts';

export type ManualEntry = RecordEntry<'manual', ManualRecord>;

/** The ledger's record of a manual step. `undo` is masked. */
export interface ManualRecord {
  readonly title: string;
  readonly undo?: string;
  /** Confirmed by a user, or verified at the provider. */
  readonly how: 'confirmed' | 'verified';
  /** Login of the user who confirmed. */
  readonly by?: string;
  readonly at: string;
  /** A run has since asked for other instructions, or for the undo. `warnedIn` is the run that reported this after a revert. */
  readonly otherShown?: { readonly warnedIn?: string };
}
