import type { DriftCause, DriftFields, Engine, Read } from '../../drift/format/record.ts';
import type { Problem } from '../../errors/error.ts';
import type { Effect } from '../approval/effect.ts';
import type { EditedPath } from '../iac/edited-paths.ts';
import type { DriftItem } from '../ledger/drift.ts';
import type { ShownChange } from '../op/resource.ts';

/**
 * Whether a line was scanned. `busy`: a run held the lease or wrote the line during the read, so the result is discarded. `cannot`: there is
 * nothing to read, as with a manual step or one-time request.
 */
export type LineScanStatus = 'yes' | 'busy' | 'cannot' | 'failed';

/**
 * A resource as a scan found it. `drifted` means the live state differs from the ledger. `pending` means the plan differs from the ledger. If
 * both are set, one write resolves both.
 */
export interface ScannedResource {
  readonly key: string;
  readonly label: string;
  /** The provider's id, where it may be stored. */
  readonly id?: string;
  /** Adapter, account and key as JSON: as in {@link Effect.address}. */
  readonly address: string;
  readonly drifted?: 'changed' | 'missing' | 'replaced';
  readonly cause?: DriftCause;
  /** The drift includes an undeclared part, which an update does not revert. */
  readonly hasParts?: true;
  /** For a stack: the drifted paths that its plan leaves as they are. `all`: the plan reverts nothing of this resource. */
  readonly stays?: 'all' | readonly string[];
  /** For a stack's resource: the drifted attributes that the policy does not ignore. */
  readonly edited?: readonly EditedPath[];
  readonly pending?: true;
  /** A user accepted the difference for a limited time, so it does not count as drift. */
  readonly accepted?: NonNullable<DriftItem['accepted']>;
  /** Paths ignored by the policy. An entry without a path covers the whole resource. A fully ignored resource does not count as drifted. */
  readonly ignored?: readonly { readonly path?: string; readonly reason: string }[];
  /** The resource is fully ignored and no longer exists. */
  readonly gone?: true;
  /** Live values (`before`) and desired values (`after`), where they may be shown. Excludes ignored paths, and is absent if nothing differs. */
  readonly change?: ShownChange;
  /** The write that would apply or repair this resource, if any. */
  readonly effect?: Effect;
  /** Hex SHA-256 that identifies this particular drift. Independent of the plan's desired values. */
  readonly fingerprint?: string;
}

/** A scanned resource with its history from earlier scans. */
export interface KnownResource extends ScannedResource {
  /** When the current period of drift was first seen (ISO 8601). */
  readonly firstSeen?: string;
}

/** The scan-specific part of a line job's result. */
export interface ScannedLine {
  readonly looked: Extract<LineScanStatus, 'yes' | 'busy' | 'cannot'>;
  readonly resources: readonly ScannedResource[];
  /** Pending one-time actions: manual steps and HTTP requests. */
  readonly deeds?: readonly Effect[];
  /** An output reference that must be known before the line can be read. */
  readonly waits?: string;
  /** For a stack. May hold partial results if the tool's plan failed. */
  readonly stack?: StackScan;
}

/** The tool's report on a stack's resources. `head` is the effect for the whole stack, present if there are changes. */
export interface StackScan {
  readonly engine?: Engine;
  readonly read?: Read;
  /** The tool's version. */
  readonly version?: string;
  readonly records: readonly StackRecord[];
  /** Number of in-sync resources omitted from `records`. */
  readonly more?: number;
  readonly head?: Effect;
}

/** A drift record without the fields common to the whole stack. */
type StackRecord = Pick<DriftFields, 'address' | 'status'> &
  Partial<
    Pick<
      DriftFields,
      | 'resourceType'
      | 'cause'
      | 'unobserved'
      | 'attributes'
      | 'attributesUnobserved'
      | 'setApart'
      | 'ownership'
      | 'fellBackFrom'
    >
  >;

/** `preview` means that planning the line failed. `check` means that reading from the provider failed. */
export interface ScanFailure {
  readonly step: 'preview' | 'check';
  readonly problem: Problem;
}
