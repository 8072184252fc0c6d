/** How the SQL stores keep an item. Stored data depends on this form. */
import { codedError } from '../errors/error.ts';
import { isPlainMap } from '../json/json-value.ts';
import type { IndexName, Item, Key } from '../ports/table.ts';
import { indexes } from './indexes.ts';
import { headKey, leaseKey, ledgerPrefix, scopePartition } from './keys.ts';

/** The stored form is `[attributes, members of string sets]`. Only top-level attributes can be sets. */
export function encodeItem(item: Item): string {
  const sets: Record<string, unknown[]> = {};
  for (const [name, value] of Object.entries(item)) if (value instanceof Set) sets[name] = [...value];
  return JSON.stringify([item, sets]);
}

/**
 * The key comes from the row's columns, which are what PostgreSQL's policies check.
 * An unreadable head, lease or ledger line comes back with only its key. Its reader then reports it as damaged, and `recover` can replace it.
 * A run comes back without its fields, so that it stops no listing. So do its lines, work items, secrets and approval requests, so that it can end.
 * @throws LockkeeperError RECEIPT_CORRUPT for any other unreadable item, such as a freeze, which must not be taken for an empty one.
 */
export function decodeItem({ pk, sk }: Key, json: string): Item {
  const item = parseItem(json);
  if (item) return Object.assign(item, { pk, sk });
  if (
    pk.startsWith(scopePartition('')) &&
    ([headKey('').sk, leaseKey('').sk].includes(sk) || sk.startsWith(ledgerPrefix))
  )
    return { pk, sk };
  if (sk === 'META' && /^RUN#[0-9a-f]{32}$/.test(pk)) return { pk, sk, item: 'run' };
  if (/^(RUN|PLAN)#/.test(pk) && /^(LINE#|OPEN#|SEALED$|QUESTION#)/.test(sk)) return { pk, sk };
  throw codedError(
    'RECEIPT_CORRUPT',
    `Item ${sk} of ${pk} is damaged: its row is not a stored item.`,
    'Restore that row of the table `items` from a backup of the state.',
  );
}

/** Undefined if the text is not in the stored form. */
export function parseItem(json: string): Item | undefined {
  try {
    const [item, sets] = JSON.parse(json) as [Item, Record<string, string[]>];
    for (const [name, members] of Object.entries(sets)) item[name] = new Set(members);
    return isPlainMap(item) ? item : undefined;
  } catch {
    return undefined;
  }
}

/** The item's partition and sort key in an index, or two nulls if it is not in that index. */
export function indexKey(item: Item, index: IndexName): (string | null)[] {
  const key = [item[indexes[index].partition], item[indexes[index].sort]];
  return key.every((part) => typeof part === 'string') ? key : [null, null];
}
