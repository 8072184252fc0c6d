import { problemOf } from '../../errors/error.ts';
import { ledgerLineOf } from '../../model/ledger/codec.ts';
import { hasLostEntries, type LedgerLine } from '../../model/ledger/entry.ts';
import type { Item, Table } from '../../ports/table.ts';
import { headOf } from '../../store/ledger/head.ts';
import { headKey, ledgerPrefix, lineOfKey, scopePartition } from '../../table/keys.ts';

export type ItemState<T> =
  | { readonly is: 'there'; readonly value: T }
  | { readonly is: 'damaged'; readonly item: Item }
  | { readonly is: 'gone' };

/** The items of a scope that remain in the table. */
export interface Survey {
  /** By line id, taken from the sort key because the content may be damaged. */
  readonly lines: ReadonlyMap<string, ItemState<LedgerLine>>;
  readonly head: ItemState<unknown>;
  /** The highest fence on any remaining item. */
  readonly fence: number;
}

/**
 * Reads a scope's ledger lines and head, marking the damaged ones.
 * @param recorded the ledger of the receipt to recover from.
 * @throws LockkeeperError RECEIPT_VERSION, because items from a newer version must not be replaced.
 */
export async function surveyScope(table: Table, scope: string, recorded: readonly LedgerLine[] = []): Promise<Survey> {
  const items = await table.query(scopePartition(scope), ledgerPrefix);
  const head = await table.get(headKey(scope));
  const classifyLine = (item: Item): ItemState<LedgerLine> => {
    const found = classifyItem(item, ledgerLineOf);
    const isEmptied =
      found.is === 'there' && recorded.some((one) => one.line === found.value.line && hasLostEntries(found.value, one));
    return isEmptied ? { is: 'damaged', item } : found;
  };
  const lines = new Map(items.map((item) => [lineOfKey(item, ledgerPrefix), classifyLine(item)] as const));
  const fences = [...items, ...(head ? [head] : [])].map(({ fence }) => (typeof fence === 'number' ? fence : 0));
  return { lines, head: head ? classifyItem(head, headOf) : { is: 'gone' }, fence: Math.max(0, ...fences) };
}

function classifyItem<T>(item: Item, read: (item: Item) => T): ItemState<T> {
  try {
    return { is: 'there', value: read(item) };
  } catch (error) {
    if (problemOf(error).code !== 'RECEIPT_CORRUPT') throw error;
    return { is: 'damaged', item };
  }
}
