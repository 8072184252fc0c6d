/** Remembers a pure function's results for its last few arguments. Callers share a result, so they must not change it. */
export function remembering<T>(compute: (text: string) => T, count: number): (text: string) => T {
  const results = new Map<string, T>();
  return (text) => {
    const result = results.has(text) ? (results.get(text) as T) : compute(text);
    results.delete(text);
    results.set(text, result);
    if (results.size > count) results.delete(results.keys().next().value as string);
    return result;
  };
}
