import type { CheckboxKind, CheckboxMarker } from './checkbox.ts';

export type RowCheckboxKind = Extract<CheckboxKind, 'apply' | 'repair'>;

/** Identifies a row's checkbox within a plan and environment. */
export type RowChanges = Pick<CheckboxMarker, 'line' | 'run' | 'digest'>;

/** The changes that a run started from the dashboard is limited to. They were verified against the stored row, since the issue text is untrusted. */
export interface RequestedChanges {
  readonly box: RowCheckboxKind;
  /** The line id, for a stack's row. */
  readonly line?: string;
  /** For **Repair all**: the checkboxes that it stands for. `digest` covers the effects of them all. */
  readonly rows?: readonly RowChanges[];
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

/** The rows that a request changes, each with the digest of its own effects. */
export const requestedRows = (request: RequestedChanges): readonly Omit<RowChanges, 'run'>[] =>
  request.rows ?? [request];

type Checkbox = Pick<RequestedChanges, 'box' | 'line' | 'rows'>;

/** Whether two requests of one plan and environment come from the same checkbox, whatever it listed at the time. */
export const isSameCheckbox = (one: Checkbox, other: Checkbox): boolean =>
  one.box === other.box && one.line === other.line && (one.rows === undefined) === (other.rows === undefined);

/** Whether two requests have no resource in common. Only the row without a stack divides its resources between two checkboxes. */
export const areSeparate = (one: RequestedChanges, other: RequestedChanges): boolean =>
  requestedRows(one).every(
    ({ line }) =>
      (line === undefined && one.box !== other.box) || requestedRows(other).every((row) => row.line !== line),
  );

/** Whether `all` is a **Repair all** that includes every change of `part`. */
export const includesRequest = ({ rows = [] }: RequestedChanges, part: RequestedChanges): boolean =>
  requestedRows(part).every(({ digest }) => rows.some((row) => row.digest === digest));
