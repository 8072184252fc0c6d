import { isPlainMap } from '../errors/quoted.ts';
import type { ActiveLine } from '../model/config/plan.ts';
import { nonPublicHostKind } from './public-address.ts';

/**
 * Returns the host called by an `http` line or a manual step's `verify`, in lower case and with any non-default port. Undefined if the plan
 * alone does not determine it.
 */
export function hostOf({ params, provider }: ActiveLine): string | undefined {
  const api = apiNameOf(params);
  const block = typeof api === 'string' && Object.hasOwn(provider, api) ? provider[api] : undefined;
  if (!isPlainMap(block) || block['base_url_env'] !== undefined) return undefined;
  const address = block['base_url'];
  if (typeof address !== 'string' || !URL.canParse(address)) return undefined;
  const { protocol, host } = new URL(address);
  return (protocol === 'https:' || protocol === 'http:') && host !== '' ? host : undefined;
}

/** The name of the API in the provider block that the line calls, if any. */
export function apiNameOf({ api, verify }: ActiveLine['params']): unknown {
  return isPlainMap(verify) ? verify['api'] : api;
}

/** Returns the address category, such as `loopback`, if the host is non-public without a DNS lookup. No policy can allow such a host. */
export function blockedHostKind(host: string): string | undefined {
  return nonPublicHostKind(new URL(`http://${host}`).hostname);
}
