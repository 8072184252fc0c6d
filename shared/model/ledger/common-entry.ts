import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { ProviderBlock, RecipeRef } from '../config/plan.ts';

/** What a ledger entry has whatever its kind. */
export interface CommonEntry {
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
  /** Of the plan-controlled state when it was last in sync. An action has that of its trigger, unless its last request failed. */
  readonly fingerprint?: Fingerprint;
  /** `intent`: recorded before a create is sent. `adopted`: existed before, and is never deleted by Lockkeeper. */
  readonly createdBy: 'lockkeeper' | 'adopted' | 'intent';
  /** The run that created the resource, or last tried to. */
  readonly run: string;
  /** The lease fence at creation. */
  readonly fence: number;
  /** Sortable id that gives the creation order across lines. */
  readonly sequence: string;
  /** The run that last updated the resource. Lets a failed run list the updates that it did not undo. */
  readonly updatedBy?: string;
  /** When the resource was last known to match this entry, ISO 8601. Absent if its create never finished. */
  readonly cleanAt?: string;
  readonly orphan?: true;
  /** The line that this entry is being moved from (P4). While that line still has the entry, the next job finishes the move. */
  readonly takenFrom?: string;
}
