import { storedSize } from './codec.ts';
import type { Entry, LedgerLine } from './entry.ts';
import { type RecordedValue, type ResourceEntry, valueFields } from './resource-entry.ts';

export const recordedValue = (entry: Entry): RecordedValue =>
  Object.fromEntries(valueFields.filter((name) => entry[name] !== undefined).map((name) => [name, entry[name]]));

/** The entry as it was before its update, without any mark of an unfinished write. */
export function withRecordedValue(entry: ResourceEntry, recorded: RecordedValue): ResourceEntry {
  const dropped = new Set<keyof Entry>([...valueFields, 'previous', 'copy', 'expectedFingerprint', 'begunAt']);
  return {
    ...(Object.fromEntries(
      Object.entries(entry).filter(([name]) => !dropped.has(name as keyof Entry)),
    ) as ResourceEntry),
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
  const { copy: _copy, literals: _literals, ...kept } = entry;
  return { ...kept, previous };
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
