import type { CheckboxKind } from './checkbox.ts';

export type RowCheckboxKind = Exclude<CheckboxKind, 'rescan'>;

/** The changes that a run started from the dashboard is limited to. They were verified against the stored row, since the issue text is untrusted. */
export interface RequestedChanges {
  readonly box: RowCheckboxKind;
  /** The line id, for a stack's row. */
  readonly line?: string;
  /** Digest of the stored effects. See `findEffects`. */
  readonly digest: string;
  /** GitHub login of the first requester. */
  readonly by: string;
  /** When the checkbox was checked, ISO 8601. */
  readonly at: string;
  /** Sort key of the request that started the run. */
  readonly requestKey: string;
  /** The deadline for starting to apply, epoch ms. */
  readonly expiresAt: number;
}
