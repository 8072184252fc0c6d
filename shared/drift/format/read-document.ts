import { type DriftDocument, driftDocument } from './document.ts';
import type { DriftRecord } from './record.ts';

/** Reasons why a drift read could not run. Those from `declaration-missing` on are only passed on from chant's documents. */
export const readErrors = [
  'member-required',
  'no-drift-read',
  'read-unsupported',
  'resource-unsupported',
  'env-required',
  'command-failed',
  'declaration-missing',
  'declaration-ambiguous',
  'declaration-unparseable',
  'declaration-invalid',
  'placement-invalid',
  'reader-too-old',
  'root-chant-required',
  'not-a-git-repository',
  'revision-unknown',
] as const;
export type ReadError = (typeof readErrors)[number];

/** The output of a drift read for one member: a drift document plus the read contract's header fields. */
export interface ReadDocument extends DriftDocument {
  readonly contract: 1;
  /** Absent if the member is unknown. */
  readonly member?: string;
  /** Set if the read could not run. `records` is then empty. */
  readonly error?: { readonly code: ReadError; readonly message: string };
}

export interface Reader {
  readonly member?: string | undefined;
  /** Version of Lockkeeper. */
  readonly lockkeeper?: string | undefined;
}

/** @param about extra top-level fields, such as the environment. */
export function readDocument(
  { member, lockkeeper }: Reader,
  records: Iterable<DriftRecord>,
  about: Readonly<Record<string, unknown>> = {},
): ReadDocument {
  const { $schema, drift, ...document } = driftDocument(records, lockkeeper);
  return { $schema, drift, contract: 1, ...(member === undefined ? {} : { member }), ...about, ...document };
}

export const failedRead = (by: Reader, code: ReadError, message: string): ReadDocument => ({
  ...readDocument(by, []),
  error: { code, message },
});

/** The condition for `--fail-on-drift`. Pending, undeclared and unobserved resources do not count as drift. */
export const hasDrift = ({ counts }: Pick<DriftDocument, 'counts'>): boolean =>
  counts.drifted + counts.missing + counts.unclaimed > 0;
