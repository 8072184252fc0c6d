import { type LookupAddress, lookup as systemLookup } from 'node:dns';
import type { RequestOptions } from 'node:http';
import { isIP, type LookupFunction } from 'node:net';
import type { LockkeeperError } from '../errors/error.ts';
import { withoutBrackets } from './address-range.ts';
import type { Fetch } from './exchange.ts';
import { directFetch, fetchFailure, nodeRequest, type Trust, tunnel } from './node-request.ts';
import { type ProxySettings, proxyFor } from './proxy-settings.ts';

/** Resolves a name to all its addresses, as `dns.lookup` does with `all`. */
export type Resolve = (
  hostname: string,
  answer: (error: NodeJS.ErrnoException | null, addresses: readonly LookupAddress[]) => void,
) => void;

/** How requests leave the process. Tests replace `resolve` and `direct`. */
export interface Transport {
  readonly resolve?: Resolve | undefined;
  readonly direct?: typeof directFetch | undefined;
  /** With a proxy, the host is still resolved and checked here. */
  readonly proxies?: ProxySettings | undefined;
}

/** Returns the refusal if a host may not be reached at all of these addresses. */
export type AddressCheck = (hostname: string, addresses: readonly string[]) => LockkeeperError | undefined;

const systemResolve: Resolve = (hostname, answer) => systemLookup(hostname, { all: true }, answer);

/**
 * A `fetch` that runs `check` inside each connection's own DNS lookup, which prevents DNS rebinding. It follows no redirects. Its
 * connections and TLS sessions are its own, so none that passed another check is reused.
 */
export function checkedFetch(
  check: AddressCheck,
  { resolve = systemResolve, direct = directFetch, proxies }: Transport,
  trust: Trust = {},
): Fetch {
  const lookup = checkedLookup(resolve, check);
  const send = direct(lookup, trust);
  return async (input, init = {}) => {
    const url = new URL(input);
    const host = withoutBrackets(url.hostname);
    // Node.js connects to an IP address without a lookup.
    const refusal = isIP(host) > 0 ? check(host, [host]) : undefined;
    if (refusal) throw refusal;
    const proxy = proxies && proxyFor(url, proxies);
    return proxy ? nodeRequest(url, init, await proxied(proxy, url, lookup, init.signal, trust)) : send(url, init);
  };
}

async function proxied(
  proxy: URL,
  url: URL,
  lookup: LookupFunction,
  signal: AbortSignal | undefined,
  trust: Trust,
): Promise<RequestOptions> {
  try {
    const found = await new Promise<LookupAddress[]>((resolve, reject) =>
      lookup(withoutBrackets(url.hostname), { all: true }, (error, all) =>
        error ? reject(error) : resolve(all as LookupAddress[]),
      ),
    );
    // Prefer IPv4, because many proxies have no IPv6 route. The list is never empty.
    const { address } = found.find(({ family }) => family === 4) ?? (found[0] as LookupAddress);
    const socket = await tunnel(proxy, url, address, signal, trust);
    return { createConnection: () => socket, defaultPort: url.protocol === 'https:' ? 443 : 80 };
  } catch (error) {
    throw fetchFailure(error);
  }
}

function checkedLookup(resolve: Resolve, check: AddressCheck): LookupFunction {
  return (hostname, options, answer) =>
    resolve(hostname, (error, found) => {
      if (error) return answer(error, []);
      const addresses = found.map(({ address }) => address);
      const refusal = check(hostname, addresses);
      const [first] = found;
      if (refusal) return answer(refusal, []);
      if (first === undefined) return answer(Object.assign(new Error('no address'), { code: 'ENOTFOUND' }), []);
      if (options.all) return answer(null, [...found]);
      answer(null, first.address, first.family);
    });
}
