import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { type Listening, listenOnLoopback } from '../../../../../shared/platform/loopback.ts';

/** The HTTP endpoint through which other commands attach to the lock holder. */
export interface HolderEndpoint {
  readonly port: number;
  /** Publishes the variables to waiting and future clients. */
  share(environment: Readonly<Record<string, string>>): void;
  attached(): number;
  /** Resolves when no command is attached. From then on none can attach, so the workers can stop. */
  alone(): Promise<void>;
  /** Closes the endpoint and all attachments. */
  close(): Promise<void>;
}

/** Header that carries the token of the lock file. */
export const tokenHeader = 'x-lockkeeper-token';

/**
 * `GET /environment` returns the shared variables as JSON. `GET /attach` does too, then stays open to keep the holder running. Both wait for
 * `share`. A 503 means the holder is shutting down.
 */
export async function openHolderEndpoint(token: string): Promise<HolderEndpoint> {
  const shared = Promise.withResolvers<string>();
  const attached = new Set<ServerResponse>();
  const alone = Promise.withResolvers<void>();
  let leaving = false;
  const leaveWhenAlone = () => {
    if (leaving && attached.size === 0) alone.resolve();
  };

  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (request.headers[tokenHeader] !== token)
      return refuse(response, 403, 'the token is not the one in the lock file');
    if (request.url === '/environment')
      return void response.writeHead(200, { 'content-type': 'application/json' }).end(await shared.promise);
    if (request.url !== '/attach') return refuse(response, 404, 'use /environment or /attach');
    if (leaving && attached.size === 0) return refuse(response, 503, 'the holder is shutting down');
    attached.add(response);
    response.on('close', () => {
      attached.delete(response);
      leaveWhenAlone();
    });
    response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders();
    response.write(`${await shared.promise}\n`);
  }

  const server: Server = createServer((request, response) => void serve(request, response));
  const listening: Listening = await listenOnLoopback(server);
  return {
    port: listening.port,
    share: (environment) => shared.resolve(JSON.stringify(environment)),
    attached: () => attached.size,
    alone() {
      leaving = true;
      leaveWhenAlone();
      return alone.promise;
    },
    close: () => listening.close(),
  };
}

function refuse(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify({ message }));
}
