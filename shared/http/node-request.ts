import http, { type Agent, request as httpRequest, type IncomingMessage, type RequestOptions } from 'node:http';
import https, { request as httpsRequest } from 'node:https';
import { isIP, isIPv6, type LookupFunction } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { type ConnectionOptions, connect } from 'node:tls';
import { urlToHttpOptions } from 'node:url';
import { createGunzip, constants as zlib } from 'node:zlib';
import { LockkeeperError } from '../errors/error.ts';
import type { Fetch, FetchInit, FetchResponse } from './exchange.ts';

/** Below the five seconds after which many servers close an idle connection, because a POST that meets the close cannot be retried. */
export const idleMs = 4_000;

/** Which certificates a connection accepts. */
export type Trust = Pick<ConnectionOptions, 'ca' | 'allowPartialTrustChain' | 'rejectUnauthorized'>;

/** Sends requests with `node:http`, which needs far less CPU time than the global `fetch`. Reuses connections, and uses no proxy. */
export function directFetch(lookup?: LookupFunction, trust: Trust = {}): Fetch {
  const agents: Record<string, Agent> = {};
  return (input, init = {}) => {
    const url = new URL(input);
    agents[url.protocol] ??= new (clientOf(url).Agent)({ keepAlive: true, timeout: idleMs, lookup, ...trust });
    return nodeRequest(url, init, { agent: agents[url.protocol] });
  };
}

/** Sends one request over `route`. Does not follow redirects. */
export function nodeRequest(
  url: URL,
  { method, headers = {}, body, signal }: FetchInit,
  route: RequestOptions,
): Promise<FetchResponse> {
  const sent: Record<string, string | number> = {};
  // As `fetch` does: a token read from a file often ends in a line break.
  for (const [name, value] of Object.entries(headers)) sent[name] = value.trim();
  sent['accept-encoding'] = 'gzip';
  // Node.js would send the body of a DELETE without a length.
  if (body !== undefined) sent['content-length'] = Buffer.byteLength(body);
  return new Promise((resolve, reject) => {
    clientOf(url)
      .request(url, { method, headers: sent, signal, ...route }, (message) => resolve(toResponse(message)))
      .on('error', (error) => reject(fetchFailure(error)))
      .end(body);
  });
}

/** Wraps a network error as `fetch` does. */
export const fetchFailure = (error: unknown): Error =>
  error instanceof LockkeeperError ? error : new TypeError('fetch failed', { cause: error });

const clientOf = ({ protocol }: URL): typeof http | typeof https => (protocol === 'https:' ? https : http);

function toResponse(message: IncomingMessage): FetchResponse {
  const get = (name: string): string | null => message.headers[name.toLowerCase()]?.toString() ?? null;
  const compressed = /^(x-)?gzip$/i.test(get('content-encoding') ?? '');
  // The flush mode accepts an empty body. Errors reach the reader through the stream.
  const body = compressed
    ? pipeline(message, createGunzip({ finishFlush: zlib.Z_SYNC_FLUSH }), () => undefined)
    : message;
  const headers = { get, keys: (): string[] => Object.keys(message.headers) };
  return { status: message.statusCode ?? 0, headers, body };
}

/**
 * A connection to `url` through a proxy. The proxy is given the IP `address`, never the name, so it cannot resolve to one that was not checked.
 * The server's certificate is still verified against the name. `trust` is for the server, not the proxy.
 */
export function tunnel(
  proxy: URL,
  url: URL,
  address: string,
  signal: AbortSignal | undefined,
  trust: Trust,
): Promise<Duplex> {
  const secure = url.protocol === 'https:';
  const target = `${isIPv6(address) ? `[${address}]` : address}:${url.port || (secure ? 443 : 80)}`;
  const { auth, port } = urlToHttpOptions(proxy);
  const headers = {
    host: target,
    ...(auth && { 'proxy-authorization': `Basic ${Buffer.from(auth).toString('base64')}` }),
  };
  const send = proxy.protocol === 'https:' ? httpsRequest : httpRequest;
  return new Promise((resolve, reject) => {
    send({ ...serverOf(proxy), port, method: 'CONNECT', path: target, headers, agent: false, signal })
      .once('error', reject)
      .once('connect', ({ statusCode }, socket) => {
        if (statusCode === 200) return resolve(secure ? connect({ socket, ...serverOf(url), ...trust }) : socket);
        socket.destroy();
        reject(
          Object.assign(new Error(`the proxy refused CONNECT ${target}`), { code: `PROXY_REFUSED_${statusCode}` }),
        );
      })
      .end();
  });
}

function serverOf(url: URL): { host: string; servername: string } {
  const host = url.hostname.replace(/^\[|\]$/g, '');
  return { host, servername: isIP(host) ? '' : host };
}
