type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** Appends the path and query to the base URL, preserving its path. Omits undefined query values. */
export function buildUrl(baseUrl: string, path: string, query: Query = {}): URL {
  const url = new URL(baseUrl.replace(/\/+$/, '') + path);
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined) url.searchParams.set(name, String(value));
  }
  return url;
}
