import { type LookupAddress, lookup as systemLookup } from 'node:dns';
import type { RequestOptions } from 'node:http';
import type { LookupFunction } from 'node:net';
import { LockkeeperError } from '../errors/error.ts';
import type { Fetch } from './exchange.ts';
import { directFetch, fetchFailure, nodeRequest } from './node-request.ts';
import { type ProxySettings, proxyFor } from './proxy-settings.ts';
import { nonPublicHint, nonPublicHostKind, nonPublicKind } from './public-address.ts';
import { tunnel } from './tunnel.ts';

/** Resolves a name to all its addresses, as `dns.lookup` does with `all`. */
export type Resolve = (
  hostname: string,
  answer: (error: NodeJS.ErrnoException | null, addresses: readonly LookupAddress[]) => void,
) => void;

const systemResolve: Resolve = (hostname, answer) => systemLookup(hostname, { all: true }, answer);

/**
 * A `fetch` for URLs from a plan, which connects to public addresses only and does not follow redirects.
 * The check runs inside the connection's own DNS lookup, which prevents DNS rebinding. A host is rejected if any of its addresses is not
 * public.
 * @param checkAddress returns the reason an address is blocked. Tests override it.
 * @param proxies with a proxy, the host is still resolved and checked here.
 * @throws LockkeeperError POLICY_DENIED
 */
export function publicFetch(
  resolve: Resolve = systemResolve,
  checkAddress = nonPublicKind,
  proxies?: ProxySettings,
): Fetch {
  const lookup = checkedLookup(resolve, checkAddress);
  const direct = directFetch(lookup);
  return async (input, init = {}) => {
    const url = new URL(input);
    const kind = nonPublicHostKind(url.hostname);
    if (kind !== undefined) throw denied(url.hostname, kind);
    const proxy = proxies && proxyFor(url, proxies);
    return proxy ? nodeRequest(url, init, await proxied(proxy, url, lookup, init.signal)) : direct(url, init);
  };
}

async function proxied(
  proxy: URL,
  url: URL,
  lookup: LookupFunction,
  signal: AbortSignal | undefined,
): Promise<RequestOptions> {
  try {
    const found = await new Promise<LookupAddress[]>((resolve, reject) =>
      lookup(url.hostname.replace(/^\[|\]$/g, ''), { all: true }, (error, all) =>
        error ? reject(error) : resolve(all as LookupAddress[]),
      ),
    );
    // Prefer IPv4, because many proxies have no IPv6 route. The list is never empty.
    const { address } = found.find(({ family }) => family === 4) ?? (found[0] as LookupAddress);
    const socket = await tunnel(proxy, url, address, signal);
    return { createConnection: () => socket, defaultPort: url.protocol === 'https:' ? 443 : 80 };
  } catch (error) {
    throw fetchFailure(error);
  }
}

function checkedLookup(resolve: Resolve, checkAddress: typeof nonPublicKind): LookupFunction {
  return (hostname, options, answer) =>
    resolve(hostname, (error, found) => {
      if (error) return answer(error, []);
      const bad = found
        .map(({ address }) => ({ address, kind: checkAddress(address) }))
        .find(({ kind }) => kind !== undefined);
      const [first] = found;
      if (bad?.kind !== undefined) return answer(denied(hostname, bad.kind, bad.address), []);
      if (first === undefined) return answer(Object.assign(new Error('no address'), { code: 'ENOTFOUND' }), []);
      if (options.all) return answer(null, [...found]);
      answer(null, first.address, first.family);
    });
}

function denied(host: string, kind: string, address?: string): LockkeeperError {
  const which = address === undefined || address === host ? `is ${kind}` : `resolves to ${address}, which is ${kind}`;
  const message = `The host \`${host}\` ${which}. Lockkeeper connects only to public addresses, regardless of policy.`;
  return new LockkeeperError({ code: 'POLICY_DENIED', message, hint: nonPublicHint, details: { host, kind } });
}
