/** Remembers a small summary of a write-once object, so that polling does not download the object again. Failures are not remembered. */
export type SummaryCache = <T>(key: string, load: () => Promise<T>) => Promise<T>;

export function createSummaryCache(): SummaryCache {
  const summaries = new Map<string, unknown>();
  return async <T>(key: string, load: () => Promise<T>): Promise<T> => {
    if (!summaries.has(key)) summaries.set(key, await load());
    return summaries.get(key) as T;
  };
}
