const atOnce = 16;

/** Maps over items with limited concurrency, so that queued requests do not time out. */
export async function inBatches<T, R>(things: readonly T[], work: (thing: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let start = 0; start < things.length; start += atOnce) {
    const batch = things.slice(start, start + atOnce).map(work);
    // A request that is still backing off must end before the caller gives up its claim.
    await Promise.allSettled(batch);
    results.push(...(await Promise.all(batch)));
  }
  return results;
}
