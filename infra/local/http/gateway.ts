import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import type { FunctionHost } from '../lambda/function-host.ts';
import type { LocalLog } from '../process/log.ts';
import { signerOf } from '../wire/session-token.ts';
import { eventOf, toHttpResponse } from './payload.ts';

/** Routes by their key, such as `POST /webhooks/github`. `iam`: the route has `AWS_IAM` authorization. */
export type Routes = Map<string, { readonly functionId: string; readonly iam: boolean }>;

/** Serves the routes of the HTTP API. */
export function createGateway(routes: Routes, functions: FunctionHost, log: LocalLog): Server {
  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(request.url ?? '/', 'http://127.0.0.1');
    const route = routes.get(`${request.method} ${url.pathname}`);
    if (!route) return send(response, 404, 'Not Found');
    const caller = route.iam ? signerOf(request.headers, 'execute-api') : undefined;
    if (route.iam && !caller) return send(response, 403, 'Forbidden');
    const event = eventOf(request, url, await buffer(request), caller);
    const { status, headers, body } = toHttpResponse(await functions.invoke(route.functionId, event));
    response.writeHead(status, headers).end(body);
  }

  return createServer((request, response) => {
    serve(request, response).catch((error) => {
      log(`${request.method} ${request.url} failed`, error);
      if (!response.headersSent) send(response, 500, 'Internal Server Error');
    });
  });
}

function send(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify({ message }));
}
