import type { Provider } from './registry/providers.ts';

const notAdapters: readonly string[] = ['github', 'slack', 'rest'];

/** The `<ADAPTER>_API_URL` variables that point each built-in adapter at its fake. */
export const apiUrls = (urls: Readonly<Record<Provider, string>>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(urls).flatMap(([name, url]) =>
      notAdapters.includes(name) ? [] : [[`${name.toUpperCase()}_API_URL`, url]],
    ),
  );
