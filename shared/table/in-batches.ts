import { together } from '../async/together.ts';

/** The batch size for work that is one table write per item. Matches the AWS clients' socket limit, so no request waits for a socket. */
export const bulkWrites = 128;

/** Maps over items with limited concurrency, so that queued requests do not time out. */
export async function inBatches<T, R>(items: readonly T[], work: (item: T) => Promise<R>, size = 16): Promise<R[]> {
  const results: R[] = [];
  for (let start = 0; start < items.length; start += size)
    results.push(...(await together(items.slice(start, start + size).map(work))));
  return results;
}
