import { together } from '../async/together.ts';
import type { Ids } from '../ports/ids.ts';
import { type Change, type Condition, type Item, type Key, ResponseLost, type Table } from '../ports/table.ts';

/** `won`: the write took effect, even if its response was lost. Otherwise `found` is the current item, read with strong consistency. */
type WriteResult =
  | { readonly won: true; readonly writeId: string; readonly before?: Item }
  | { readonly won: false; readonly found: Item | undefined };

export interface Writer {
  readonly table: Table;
  readonly ids: Ids;
}

/**
 * A conditional write that tolerates lost responses (P4). Each write carries a new `writeId`. After a failed condition or a lost response, a
 * consistent read that finds this id proves success. Otherwise a write whose response was lost is sent once more; if the first still arrives,
 * the condition rejects one of the two.
 * @param change may be a function of the id, for items that use it as their version.
 * @throws ResponseLost if both attempts get no response.
 */
export async function write(
  { table, ids }: Writer,
  key: Key,
  change: Change | ((writeId: string) => Change),
  when: Condition,
): Promise<WriteResult> {
  const writeId = ids.fresh();
  const stamped = stamp(typeof change === 'function' ? change(writeId) : change, writeId);
  for (let attempt = 1; ; attempt += 1) {
    try {
      const response = await table.write(key, stamped, when);
      if (response.applied)
        return response.before === undefined ? { won: true, writeId } : { won: true, writeId, before: response.before };
      const found = await table.get(key);
      return isOurs(stamped, found, writeId) ? { won: true, writeId } : { won: false, found };
    } catch (error) {
      if (!(error instanceof ResponseLost)) throw error;
      const found = await table.get(key);
      if (isOurs(stamped, found, writeId)) return { won: true, writeId };
      if (attempt === 2) throw error;
    }
  }
}

/** Also checks `version`, because a later update of a string set replaces `writeId`. A delete counts as ours if the item is gone. */
function isOurs(change: Change, found: Item | undefined, writeId: string): boolean {
  if ('delete' in change) return found === undefined;
  return found?.['writeId'] === writeId || found?.['version'] === writeId;
}

function stamp(change: Change, writeId: string): Change {
  if ('delete' in change) return change;
  if ('put' in change) return { put: { ...change.put, writeId } };
  return { ...change, set: { ...change.set, writeId } };
}

/** The batch size for work that is one table write per item. Matches the AWS clients' socket limit, so no request waits for a socket. */
export const bulkWrites = 128;

/** Maps over items with limited concurrency, so that queued requests do not time out. */
export async function inBatches<T, R>(items: readonly T[], work: (item: T) => Promise<R>, size = 16): Promise<R[]> {
  const results: R[] = [];
  for (let start = 0; start < items.length; start += size)
    results.push(...(await together(items.slice(start, start + size).map(work))));
  return results;
}
