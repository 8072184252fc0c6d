import type { Change, Condition, IndexQuery, Item, Key, Table, WriteResponse } from '../../../shared/ports/table.ts';
import { applyChange } from '../../../shared/table/apply-change.ts';
import { evaluateCondition } from '../../../shared/table/evaluate-condition.ts';
import { indexes } from '../../../shared/table/indexes.ts';
import { createFaults, type Faults } from '../faults/store-faults.ts';
import { assertEncoded } from '../invariants/stored-names.ts';
import { copyOf, frozenCopyOf } from './copy.ts';
import { keepLogs } from './keep-logs.ts';
import { byBytes, storedItems } from './stored-items.ts';

export interface WriteCall {
  readonly op: 'write';
  readonly key: Key;
  readonly change: Change;
  readonly when: Condition;
}
export type TableCall =
  | { readonly op: 'get'; readonly key: Key }
  | { readonly op: 'query'; readonly pk: string; readonly prefix: string }
  | { readonly op: 'list'; readonly query: IndexQuery }
  | WriteCall;

export interface MemoryTable {
  readonly table: Table;
  /** Every item, or those that a caller asks for, in key order. They are frozen, and a later write leaves them as they are. */
  items(which?: (item: Item) => boolean): Item[];
  /** One item, without a call being counted. */
  peek(pk: string, sk: string): Item | undefined;
  /** Every call, in order: for budgets. */
  readonly calls: TableCall[];
  /** Every write that reached the table, in order of arrival, and whether its condition held. */
  readonly writes: (WriteCall & { readonly applied: boolean })[];
  /** How many items all reads together have returned. */
  itemsRead(): number;
  /** Like `items`, without sorting. */
  each(): readonly Item[];
  /** Takes a snapshot and returns a reusable restore function. */
  keep(): () => void;
  readonly faults: Faults<TableCall>;
}

/** Matches writes: `written('SCOPE#', 'LEDGER#')` by the starts of the keys. */
export const written =
  (pk = '', sk = '') =>
  (call: TableCall): boolean =>
    call.op === 'write' && call.key.pk.startsWith(pk) && call.key.sk.startsWith(sk);

/** An in-memory table with DynamoDB's conditions, sets and indexes, plus fault injection. Changing an item that it returned throws. */
export function memoryTable(): MemoryTable {
  const stored = storedItems();
  const calls: TableCall[] = [];
  const writes: MemoryTable['writes'] = [];
  let itemsRead = 0;
  const { faults, through } = createFaults<TableCall>();

  function call<T>(made: TableCall, effect: () => T): Promise<T> {
    calls.push(made);
    return through(made, effect);
  }

  function write(made: WriteCall): WriteResponse {
    const before = stored.get(made.key);
    const applied = evaluateCondition(made.when, before);
    writes.push({ ...made, applied });
    if (!applied) return { applied: false };
    const after = applyChange(made.key, before, made.change);
    if (after) stored.set(made.key, frozen(after));
    else stored.delete(made.key);
    return before ? { applied: true, before: handOut(before) } : { applied: true };
  }

  function read(found: readonly Item[]): Item[] {
    itemsRead += found.length;
    return found.map(handOut);
  }

  const table: Table = {
    get: (key) =>
      call(
        { op: 'get', key: { pk: key.pk, sk: key.sk } },
        () => read([stored.get(key)].filter((item) => item !== undefined))[0],
      ),
    query: (pk, prefix, limit) => call({ op: 'query', pk, prefix }, () => read(stored.startingWith(pk, prefix, limit))),
    list: (query) => call({ op: 'list', query: { ...query } }, () => read(listed(stored.all(), query))),
    write: (key, change, when) => {
      assertEncoded(change, key.sk);
      const made: WriteCall = {
        op: 'write',
        key: { pk: key.pk, sk: key.sk },
        change: frozenCopyOf(change),
        when: copyOf(when),
      };
      return call(made, () => write(made));
    },
  };

  return {
    table,
    items: (which) => (which ? stored.all().filter(which) : stored.all()),
    peek(pk, sk) {
      const item = stored.get({ pk, sk });
      return item && handOut(item);
    },
    calls,
    writes,
    itemsRead: () => itemsRead,
    each: stored.each,
    keep() {
      const back = stored.keep();
      const [logs, read] = [keepLogs(calls, writes), itemsRead];
      return () => {
        back();
        logs();
        itemsRead = read;
      };
    },
    faults,
  };
}

/** A set cannot be frozen, so readers get a copy of these items. They share all others. */
const withSets = new WeakSet<Item>();

function frozen(item: Item): Item {
  if (Object.values(item).some((value) => value instanceof Set)) withSets.add(item);
  return Object.freeze(item);
}

function handOut(item: Item): Item {
  return withSets.has(item) ? frozenCopyOf({ ...item }) : item;
}

function listed(items: readonly Item[], query: IndexQuery): Item[] {
  const { partition, sort } = indexes[query.index];
  const found = items.filter((item) => {
    const order = item[sort];
    if (item[partition] !== query.partition || typeof order !== 'string') return false;
    return (query.atMost === undefined || byBytes(order, query.atMost) <= 0) && order.startsWith(query.prefix ?? '');
  });
  const inOrder = found.sort((a, b) => byBytes(String(a[sort]), String(b[sort])));
  return (query.newestFirst ? inOrder.reverse() : inOrder).slice(0, query.limit);
}
