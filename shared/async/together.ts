/** Like `Promise.all`, but throws only once every request has ended, so none is in flight when the caller gives up its claim. The first error in argument order wins. */
export async function together<const T extends readonly unknown[]>(
  requests: T,
): Promise<{ -readonly [K in keyof T]: Awaited<T[K]> }> {
  await Promise.allSettled(requests);
  return Promise.all(requests);
}
