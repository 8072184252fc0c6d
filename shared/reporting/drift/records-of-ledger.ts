import { resourceAddress } from '../../drift/format/address.ts';
import type { DriftFields, DriftRecord } from '../../drift/format/record.ts';
import { type Entry, isIntent, isOrphan, type LedgerLine } from '../../model/ledger/entry.ts';
import { createRecordBuilder } from './record-builder.ts';

export interface LedgerRecordsInput {
  readonly plan: string;
  readonly ledger: readonly Pick<LedgerLine, 'line' | 'entries'>[];
  /** The plan's lines in this environment. */
  readonly declared: readonly { readonly id: string; readonly adapter: string; readonly op: string }[];
  /** RFC 3339. */
  readonly observedAt: string;
}

/** Builds drift records from the ledger without calling any provider. Entries are `recorded`, and declared lines without entries are `pending`. */
export function recordsOfLedger({ plan, ledger, declared, observedAt }: LedgerRecordsInput): DriftRecord[] {
  const record = createRecordBuilder(plan, 'state', observedAt);
  const withEntries = new Set(ledger.flatMap(({ line, entries }) => (entries.length > 0 ? [line] : [])));
  return [
    ...ledger.flatMap(({ line, entries }) =>
      entries.map((entry) =>
        record(resourceAddress(line, entry.key), `${entry.adapter}.${entry.op}`, entryFields(entry)),
      ),
    ),
    ...declared
      .filter(({ id }) => !withEntries.has(id))
      .map(({ id, adapter, op }) => record(id, `${adapter}.${op}`, { status: 'pending' })),
  ];
}

/** An unresolved intent means that the resource may or may not exist. */
function entryFields(entry: Entry): Pick<DriftFields, 'status'> & Partial<DriftFields> {
  if (isIntent(entry))
    return {
      status: 'not-observed',
      unobserved: { reason: 'in-motion', detail: 'Creation started, but its result was not recorded.' },
    };
  return {
    status: 'recorded',
    ownership: { verdict: 'owned', by: 'record' },
    ...(isOrphan(entry) ? { evidence: { engineCode: 'orphan' } } : {}),
  };
}
