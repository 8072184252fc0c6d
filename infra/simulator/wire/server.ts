import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { tryParseJson } from '../../../shared/json/try-parse.ts';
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

export interface Listening {
  readonly url: string;
  stop(): Promise<void>;
}

/** Serves one provider on a port of 127.0.0.1 (0: any free one). */
export async function serve(backend: Backend, port: number): Promise<Listening> {
  let open = 0;
  const server = createServer((message, response) => {
    open += 1;
    response.once('close', () => {
      open -= 1;
    });
    exchange(backend, message, response, open).catch((error: unknown) => {
      // Ignore client disconnects. Other errors are simulator bugs and must be reported.
      if (message.destroyed && !message.complete) return;
      respond(
        response,
        backend.error(500, `the fake cloud broke: ${error instanceof Error ? error.message : String(error)}`),
      );
    });
  });
  return listen(server, port, backend.prefix);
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

async function exchange(
  backend: Backend,
  message: IncomingMessage,
  response: ServerResponse,
  concurrent: number,
): Promise<void> {
  const request = { ...(await read(backend, message)), concurrent };
  const entry = backend.arrive(request.method, request.path, request.query.toString(), request.text);
  const shown: Exchange = { provider: backend.provider, request };
  backend.show(shown);
  const answerWith = (answer: SimResponse): void => {
    shown.answer = answer;
    send(response, entry, answer);
  };
  const refusal = backend.refuse(request);
  if (refusal !== undefined) return answerWith(refusal);
  const { latencyMs, rule } = backend.meet(request);
  if (latencyMs > 0) await pause(latencyMs);
  if (rule?.hang) return backend.hangs(request);
  const goes = !rule?.hold || (await backend.hold());
  if (!goes || !backend.open()) return void response.socket?.destroy();
  if (rule?.reset) return void response.socket?.destroy();
  if (rule?.fail) return answerWith(failure(backend, rule.fail));
  // Process the request even if the client has disconnected, as real providers do.
  const answer = backend.perform(request);
  entry.status = answer.status;
  entry.performed = answer.status < 400;
  if (answer.locked) entry.locked = true;
  if (rule?.kill !== undefined) process.kill(rule.kill, 'SIGKILL');
  if (rule?.kill !== undefined || rule?.drop) return void response.socket?.destroy();
  if (rule?.nonsense !== undefined) return send(response, entry, corruptResponse(answer, rule.nonsense));
  answerWith(answer);
}

async function read(backend: Backend, message: IncomingMessage): Promise<SimRequest> {
  const text = (await buffer(message)).toString('utf8');
  const url = new URL(message.url ?? '/', 'http://sim');
  const headers: Record<string, string | undefined> = {};
  for (const [name, value] of Object.entries(message.headers))
    headers[name] = Array.isArray(value) ? value.join(', ') : value;
  // GitHub also responds under Enterprise Server's base path.
  const prefix = backend.provider === 'github' ? '/api/v3' : backend.prefix;
  const path = url.pathname.startsWith(`${prefix}/`) ? url.pathname.slice(prefix.length) : url.pathname;
  return {
    method: message.method ?? 'GET',
    path,
    query: url.searchParams,
    headers,
    text,
    body: tryParseJson(text),
    params: {},
  };
}

function failure(backend: Backend, fail: NonNullable<Rule['fail']>): SimResponse {
  const answer = backend.error(fail.status, fail.message ?? `the fake cloud was told to fail this request`, fail.code);
  return fail.retryAfter === undefined
    ? answer
    : { ...answer, headers: { ...answer.headers, 'retry-after': String(fail.retryAfter) } };
}

function send(response: ServerResponse, entry: LoggedRequest, answer: SimResponse): void {
  entry.status = answer.status;
  respond(response, answer);
}

/** Sends the response, without a body for 204 and 304. */
export function respond(response: ServerResponse, answer: SimResponse): void {
  if (response.destroyed) return;
  const empty = answer.status === 204 || answer.status === 304;
  const text = empty ? '' : (answer.raw ?? (answer.body === undefined ? '' : JSON.stringify(answer.body)));
  const headers: Record<string, string> = { ...answer.headers };
  if (!empty) {
    headers['content-type'] = answer.type ?? 'application/json; charset=utf-8';
    headers['content-length'] = String(Buffer.byteLength(text));
  }
  response.writeHead(answer.status, headers).end(text);
}
