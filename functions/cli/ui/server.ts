import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { codedError, LockkeeperError, problemOf, usageError } from '../../../shared/errors/error.ts';
import { formatSize, maxBytes } from '../../../shared/input/limits.ts';
import type { Redactor } from '../../../shared/redact/redactor.ts';
import { errorStatus, maskedJson, type Reply, securityHeaders } from '../../web-app/responses.ts';
import type { Routes } from '../../web-app/routes.ts';
import { problemView } from '../../web-app/views/display.ts';

export interface ServerOptions {
  readonly routes: Routes;
  readonly redactor: Redactor;
  /** The folder that `bundleUi` wrote. */
  readonly assets: string;
  /** Defaults to a free port. */
  readonly port?: number | undefined;
}

export interface UiServer {
  /** The address to open. The token is in its fragment, which browsers never send. */
  readonly url: string;
  /** Disconnects browsers, and waits for requests to release the state. */
  close(): Promise<void>;
}

const assetTypes = {
  'index.html': 'text/html',
  'app.js': 'text/javascript',
  'app.css': 'text/css',
  'icon.svg': 'image/svg+xml',
};

/** Serves the console on loopback. @throws LockkeeperError USAGE if the port cannot be used. */
export async function startUiServer(options: ServerOptions): Promise<UiServer> {
  const token = randomBytes(24).toString('hex');
  const assets = readAssets(options.assets);
  const pending = new Set<Promise<unknown>>();

  async function reply(request: IncomingMessage): Promise<Reply> {
    if (!isSameOrigin(request)) return refusal(403, 'The console only accepts requests from its own address.');
    const url = new URL(request.url ?? '/', 'http://127.0.0.1');
    const asset = request.method === 'GET' ? assets.get(url.pathname) : undefined;
    if (asset) return asset;
    if (!hasToken(request, token)) return refusal(401, 'The access token is missing, or belongs to an earlier launch.');
    const route = options.routes.get(`${request.method} ${url.pathname}`);
    if (!route) throw codedError('NOT_FOUND', 'The console has no such route.', 'Reload the page.');
    return maskedJson(200, await route(url.searchParams, await readBody(request)), options.redactor);
  }

  const server = createServer((request, response) => {
    const handled = reply(request)
      .catch((error: unknown) => {
        const problem = problemOf(error);
        return maskedJson(errorStatus(problem), problemView(problem), options.redactor);
      })
      .then(({ status, type, body }) =>
        response.writeHead(status, { ...securityHeaders, 'content-type': `${type}; charset=utf-8` }).end(body),
      )
      .finally(() => pending.delete(handled));
    pending.add(handled);
  });
  return {
    url: `http://127.0.0.1:${await listen(server, options.port ?? 0)}/#/?t=${token}`,
    async close() {
      server.close().closeAllConnections();
      await Promise.all(pending);
    },
  };
}

const readAssets = (folder: string): ReadonlyMap<string, Reply> =>
  new Map(
    Object.entries(assetTypes).map(([name, type]) => [
      name === 'index.html' ? '/' : `/${name}`,
      { status: 200, type, body: readFileSync(join(folder, name)) },
    ]),
  );

async function listen(server: Server, port: number): Promise<number> {
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  } catch (cause) {
    const message = `Cannot listen on port ${port}: ${(cause as NodeJS.ErrnoException).code}.`;
    const hint = 'Pass a free port up to 65535, or omit --port.';
    throw new LockkeeperError({ code: 'USAGE', message, hint }, { cause });
  }
}

/** The Host check stops DNS rebinding. Browsers omit Origin only from GET requests. */
function isSameOrigin({ headers: { host, origin }, method, socket }: IncomingMessage): boolean {
  const isOwnHost = ['127.0.0.1', 'localhost'].some(
    (name) => host === new URL(`http://${name}:${socket.localPort}`).host,
  );
  return isOwnHost && (origin === undefined ? method === 'GET' : origin === `http://${host}`);
}

/** A header rather than a cookie, because cookies are also sent to every other port of the host. */
function hasToken({ headers }: IncomingMessage, token: string): boolean {
  const [given, expected] = [Buffer.from(headers.authorization ?? ''), Buffer.from(`Bearer ${token}`)];
  return given.length === expected.length && timingSafeEqual(given, expected);
}

/** Drains an oversized body, because a browser does not read the response before it has finished sending. */
async function readBody(request: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let room: number = maxBytes.consoleRequest;
  for await (const chunk of request) {
    room -= chunk.length;
    if (room >= 0) chunks.push(chunk);
  }
  if (room >= 0) return Buffer.concat(chunks);
  const hint = 'Start the console with the file’s path as its argument.';
  throw usageError(`The file is larger than ${formatSize(maxBytes.consoleRequest)}.`, hint);
}

function refusal(status: number, message: string): Reply {
  const hint = 'Open the address that the `ui` command printed.';
  return { status, type: 'application/json', body: JSON.stringify({ code: 'USAGE', message, hint }) };
}
