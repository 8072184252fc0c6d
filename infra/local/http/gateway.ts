import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import type { FunctionHost } from '../lambda/function-host.ts';
import type { LocalLog } from '../process/log.ts';
import { signerOf } from '../wire/session-token.ts';
import { eventOf, toHttpResponse } from './payload.ts';
import type { Routes } from './routes.ts';

/** Serves the routes of one HTTP API, and function URLs. */
export function createGateway(routes: Routes, functions: FunctionHost, log: LocalLog): Server {
  return createServer((request, response) => {
    serve(routes, functions, log, request, response).catch((error) => {
      log(`${request.method} ${request.url} failed`, error);
      if (!response.headersSent) send(response, 500, 'Internal Server Error');
    });
  });
}

async function serve(
  routes: Routes,
  functions: FunctionHost,
  log: LocalLog,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const url = new URL(request.url ?? '/', 'http://127.0.0.1');
  const match = routes.match(request.method ?? 'GET', url.pathname);
  if (!match) return send(response, 404, 'Not Found');
  const caller = match.iam && signerOf(request.headers, 'execute-api');
  if (match.iam && !caller) return send(response, 403, 'Forbidden');
  const event = eventOf(request, url, await buffer(request), match, new Date(), caller);
  try {
    const { status, headers, body } = toHttpResponse(await functions.invoke(match.functionId, event));
    response.writeHead(status, headers).end(body);
  } catch (error) {
    log(`${match.functionId}: ${request.method} ${match.path} failed`, error);
    send(response, match.failureStatus, 'Internal Server Error');
  }
}

function send(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify({ message }));
}
