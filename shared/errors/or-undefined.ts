/** Returns undefined if `read` throws, for reads whose reason for failing does not matter. */
export function orUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
