import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { Recall } from '../op/resource.ts';
import { storedSize } from './codec.ts';
import type { Entry, LedgerLine } from './entry.ts';

/** The fields of an entry that describe its value. A restore puts them back with the value. */
const valueFields = [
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
export interface WrittenCopy {
  readonly of: Fingerprint;
  readonly sealed: string;
}

export const recordedValue = (entry: Entry): RecordedValue =>
  Object.fromEntries(valueFields.filter((name) => entry[name] !== undefined).map((name) => [name, entry[name]]));

/** The entry as it was before its update, without any mark of an unfinished write. */
export function withRecordedValue(entry: Entry, recorded: RecordedValue): Entry {
  const dropped = new Set<keyof Entry>([...valueFields, 'previous', 'copy', 'expectedFingerprint', 'begunAt']);
  return {
    ...(Object.fromEntries(Object.entries(entry).filter(([name]) => !dropped.has(name as keyof Entry))) as Entry),
    ...recorded,
  };
}

/** Also drops `literals`, which only a diff needs. */
export const withoutRestoreState = ({
  previous: _previous,
  copy: _copy,
  literals: _literals,
  ...entry
}: Entry): Entry => entry;

/** For receipts: they are permanent, and would otherwise collect every rotated secret. */
const withoutKeptValues = ({ onceOutputs: _onceOutputs, ...entry }: Entry): Entry => withoutRestoreValues(entry);

function withoutRestoreValues(entry: Entry): Entry {
  if (!entry.previous) return withoutRestoreState(entry);
  const { sealed: _sealed, earlier: _earlier, ...previous } = entry.previous;
  return { ...withoutRestoreState(entry), previous };
}

/** Drops what a restore needs from entries that would exceed `limit` bytes with it, so that keeping values never fails a release. */
export function withinSize(entries: readonly Entry[], limit: number): readonly Entry[] {
  const fits = (some: readonly Entry[]): boolean => storedSize(some) <= limit;
  if (!entries.some(({ previous, copy, literals }) => previous ?? copy ?? literals) || fits(entries)) return entries;
  const smaller = entries.map(withoutRestoreValues);
  return fits(smaller) ? smaller : entries.map(withoutRestoreState);
}

/** The ledger as a receipt stores it. */
export const ledgerForReceipt = (ledger: readonly LedgerLine[]): LedgerLine[] =>
  ledger.map((line) => ({ ...line, entries: line.entries.map(withoutKeptValues) }));
