import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { tryParseJson } from '../../../shared/json/json-value.ts';
import type { SimRequest, SimResponse } from '../kit/message.ts';
import type { Provider } from '../registry/providers.ts';
import { corruptResponse } from './corrupt-response.ts';
import type { Exchange } from './exchange.ts';
import type { LoggedRequest } from './log.ts';
import type { Rule } from './rule.ts';
import type { Faults } from './rulebook.ts';

/** What a provider's server needs of the cloud behind it. */
export interface Backend {
  readonly provider: Provider;
  /** Base path, such as `/api/v2`, stripped before rules, logs and routing. */
  readonly prefix: string;
  operationOf(headers: SimRequest['headers']): Pick<SimRequest, 'method' | 'path'> | undefined;
  /** Numbers and logs the request. */
  arrive(method: string, path: string, query: string, body: string): LoggedRequest;
  /** Reports that this request will get no response. */
  hangs(request: SimRequest): void;
  show(exchange: Exchange): void;
  /** Returns an authentication error, if any. */
  refuse(request: SimRequest): SimResponse | undefined;
  meet(request: SimRequest): Faults;
  /** False once the cloud is stopped: nothing is performed any more. */
  open(): boolean;
  /** Resolves to true when the request is resumed, or false when it is dropped. */
  hold(): Promise<boolean>;
  /** Routes the request and updates the state. */
  perform(request: SimRequest): SimResponse;
  /** The provider's error shape. */
  error(status: number, message: string, code?: string): SimResponse;
}

/** A request as it arrived. Header names are in lower case. */
export interface WireRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: SimRequest['headers'];
  readonly text: string;
}

/** A response as it is sent. */
export interface WireResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly content: string | Buffer;
}

export interface Listening {
  readonly url: string;
  stop(): Promise<void>;
}

export interface Served extends Listening {
  /** Answers without a socket. Undefined if the request gets no response. */
  answer(request: WireRequest): Promise<WireResponse | undefined>;
}

/** A request gets a response, has its connection closed, or is never answered. */
type Ending = SimResponse | 'dropped' | 'left open';

/** Serves one provider on a port of 127.0.0.1 (0: any free one). */
export async function serve(backend: Backend, port: number): Promise<Served> {
  let open = 0;
  const broke = (error: unknown): SimResponse =>
    backend.error(500, `the fake cloud broke: ${error instanceof Error ? error.message : String(error)}`);

  const server = createServer(async (message, response) => {
    const concurrent = ++open;
    response.once('close', () => {
      open -= 1;
    });
    try {
      const ending = await exchange(backend, await read(message), concurrent);
      if (ending === 'dropped') response.socket?.destroy();
      else if (ending !== 'left open') respond(response, ending);
    } catch (error) {
      // Ignore client disconnects. Other errors are simulator bugs and must be reported.
      if (!message.destroyed || message.complete) respond(response, broke(error));
    }
  });

  async function answer(request: WireRequest): Promise<WireResponse | undefined> {
    const ending = await exchange(backend, request, open + 1).catch(broke);
    return typeof ending === 'string' ? undefined : onWire(ending);
  }

  return { ...(await listen(server, port, backend.prefix)), answer };
}

export async function listen(server: Server, port: number, prefix: string): Promise<Listening> {
  server.keepAliveTimeout = 60_000;
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, '127.0.0.1', resolve);
  });
  const { port: given } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${given}${prefix}`,
    stop: () =>
      new Promise<void>((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

async function exchange(backend: Backend, arrived: WireRequest, concurrent: number): Promise<Ending> {
  const request = { ...requestOf(backend, arrived), ...backend.operationOf(arrived.headers), concurrent };
  const entry = backend.arrive(request.method, request.path, request.query.toString(), request.text);
  const shown: Exchange = { provider: backend.provider, request };
  backend.show(shown);
  const logged = (answer: SimResponse): SimResponse => {
    entry.status = answer.status;
    return answer;
  };
  const answerWith = (answer: SimResponse): SimResponse => {
    shown.answer = answer;
    return logged(answer);
  };
  const refusal = backend.refuse(request);
  if (refusal !== undefined) return answerWith(refusal);
  const { latencyMs, rule } = backend.meet(request);
  if (latencyMs > 0) await pause(latencyMs);
  if (rule?.hang) {
    backend.hangs(request);
    return 'left open';
  }
  const goes = !rule?.hold || (await backend.hold());
  if (!goes || !backend.open() || rule?.reset) return 'dropped';
  if (rule?.fail) return answerWith(failure(backend, rule.fail));
  // Process the request even if the client has disconnected, as real providers do.
  const answer = logged(backend.perform(request));
  entry.performed = answer.status < 400;
  if (answer.locked) entry.locked = true;
  if (rule?.kill !== undefined) process.kill(rule.kill, 'SIGKILL');
  if (rule?.kill !== undefined || rule?.drop) return 'dropped';
  return rule?.nonsense === undefined ? answerWith(answer) : logged(corruptResponse(answer, rule.nonsense));
}

async function read(message: IncomingMessage): Promise<WireRequest> {
  const text = (await buffer(message)).toString('utf8');
  const headers: Record<string, string | undefined> = {};
  for (const [name, value] of Object.entries(message.headers))
    headers[name] = Array.isArray(value) ? value.join(', ') : value;
  return { method: message.method ?? 'GET', url: new URL(message.url ?? '/', 'http://sim'), headers, text };
}

function requestOf(backend: Backend, { method, url, headers, text }: WireRequest): SimRequest {
  // GitHub also responds under Enterprise Server's base path.
  const prefix = backend.provider === 'github' ? '/api/v3' : backend.prefix;
  const path = url.pathname.startsWith(`${prefix}/`) ? url.pathname.slice(prefix.length) : url.pathname;
  return { method, path, query: url.searchParams, headers, text, body: tryParseJson(text), params: {} };
}

function failure(backend: Backend, fail: NonNullable<Rule['fail']>): SimResponse {
  const answer = backend.error(fail.status, fail.message ?? `the fake cloud was told to fail this request`, fail.code);
  return fail.retryAfter === undefined
    ? answer
    : { ...answer, headers: { ...answer.headers, 'retry-after': String(fail.retryAfter) } };
}

/** 204 and 304 have no body. */
function onWire({ status, headers, raw, body, type }: SimResponse): WireResponse {
  if (status === 204 || status === 304) return { status, headers: { ...headers }, content: '' };
  const content = raw ?? (body === undefined ? '' : JSON.stringify(body));
  const described = {
    'content-type': type ?? 'application/json; charset=utf-8',
    'content-length': String(Buffer.byteLength(content)),
  };
  return { status, headers: { ...headers, ...described }, content };
}

export function respond(response: ServerResponse, answer: SimResponse): void {
  if (response.destroyed) return;
  const { status, headers, content } = onWire(answer);
  response.writeHead(status, headers).end(content);
}
