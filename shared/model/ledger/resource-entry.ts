import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { LineKindName } from '../op/line-kind.ts';
import type { Recall } from '../op/resource.ts';
import type { CommonEntry } from './common-entry.ts';

/** An object at a provider. Its values appear only as fingerprints or ciphertext. */
export interface ResourceEntry extends CommonEntry, ResourceFields {
  readonly kind: 'resource';
}

/** An entry of another kind. Its `record` holds what only that kind has, and it cannot be given a resource's fields. */
export interface RecordEntry<Kind extends LineKindName, KindRecord>
  extends CommonEntry,
    Partial<Readonly<Record<keyof ResourceFields, never>>> {
  readonly kind: Kind;
  readonly record: KindRecord;
}

interface ResourceFields {
  /** Recorded with `keep`, so the fingerprint does not cover the value. */
  readonly kept?: true;
  /** The line wrote the value and later switched to `keep`. The fingerprint is still that of the written value. */
  readonly nowKept?: true;
  /** Expected fingerprint after the write in progress. Live state that matches it is our own interrupted write, not drift. */
  readonly expectedFingerprint?: Fingerprint;
  /** When the write in progress started, epoch ms. */
  readonly begunAt?: number;
  /** Fingerprints of the last written secrets, by reference. Used to detect rotation and to tell a destroy what to mask. */
  readonly secretFingerprints?: Readonly<Record<string, Fingerprint>>;
  /** Fingerprint of the last written state, for comparison with the plan when the provider hides the value. */
  readonly wrote?: Fingerprint;
  /** Fingerprints of the last sent inputs that the provider does not return, by path. */
  readonly sent?: Readonly<Record<string, Fingerprint>>;
  /** Fingerprints of the last written values that were not secret, by path. A diff may show a live value that matches. */
  readonly literals?: Readonly<Record<string, Fingerprint>>;
  /** The value before that run's update. */
  readonly previous?: PreviousValue;
  /** The last value written to a write-only resource. Becomes `previous` on the next update. */
  readonly copy?: WrittenCopy;
  /** Data that the op needs, besides key and id, to find and delete the resource. */
  readonly recall?: Recall;
  /** Key of the parent object that must be locked before writing the resource. */
  readonly parent?: string;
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

export type RecordedValue = Pick<ResourceEntry, (typeof valueFields)[number]>;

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
