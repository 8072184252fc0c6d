import { isPlainMap } from '../../json/json-value.ts';
import type { ActiveLine } from '../../model/config/plan.ts';

/** The URLs of the API that a line calls and of its OAuth2 token endpoint. One is undefined if the plan alone does not determine it. */
export function urlsOf({ adapter, params, provider }: ActiveLine): readonly (URL | undefined)[] {
  const api = isPlainMap(params['verify']) ? params['verify']['api'] : params['api'];
  if (adapter !== 'http' && (adapter !== 'manual' || api === undefined)) return [];
  const block = typeof api === 'string' && Object.hasOwn(provider, api) ? provider[api] : undefined;
  if (!isPlainMap(block) || block['base_url_env'] !== undefined) return [undefined];
  const url = httpUrl(block['base_url']);
  const oauth = isPlainMap(block['auth']) ? block['auth']['oauth2_client_credentials'] : undefined;
  if (!isPlainMap(oauth)) return [url];
  const isFixed = oauth['token_url_env'] === undefined;
  return [url, isFixed ? httpUrl(oauth['token_url'], String(block['base_url'])) : undefined];
}

function httpUrl(address: unknown, base?: string): URL | undefined {
  const url = typeof address === 'string' ? URL.parse(address, base) : null;
  return url?.protocol === 'https:' || url?.protocol === 'http:' ? url : undefined;
}
