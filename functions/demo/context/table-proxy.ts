import { createServer, type IncomingHttpHeaders, type IncomingMessage, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { listenOnLoopback } from '../../../shared/platform/loopback.ts';

interface ProxyResponse {
  readonly status: number;
  readonly headers: Record<string, string>;
  readonly body: string;
}

/** A proxy between the workers and DynamoDB that can delay one request until after its sender has been killed. */
export interface TableProxy {
  readonly url: string;
  setTarget(endpoint: string): void;
  /** Holds the next request whose body matches. Resolves when it arrives. */
  hold(matches: (body: string) => boolean): Promise<void>;
  /** Forwards the held request and returns DynamoDB's response. */
  release(): Promise<ProxyResponse>;
  close(): Promise<void>;
}

interface ProxiedRequest {
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export async function openTableProxy(): Promise<TableProxy> {
  let endpoint = '';
  let barrier: { readonly matches: (body: string) => boolean; readonly arrived: () => void } | undefined;
  let held: ProxiedRequest | undefined;

  async function forward(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const proxied = { headers: request.headers, body: String(await buffer(request)) };
    if (barrier?.matches(proxied.body)) {
      held = proxied;
      barrier.arrived();
      barrier = undefined;
      return;
    }
    const { status, headers, body } = await pass(endpoint, proxied);
    response.writeHead(status, headers).end(body);
  }
  // If DynamoDB has stopped, the sender sees a broken connection.
  const server = createServer((request, response) => forward(request, response).catch(() => response.destroy()));
  const { url, close } = await listenOnLoopback(server);

  return {
    url,
    setTarget: (to) => {
      endpoint = to;
    },
    hold: (matches) =>
      new Promise((arrived) => {
        barrier = { matches, arrived };
      }),
    async release() {
      if (!held) throw new Error('the proxy is not holding a request');
      const response = await pass(endpoint, held);
      held = undefined;
      return response;
    },
    close,
  };
}

const hopByHop = new Set(['host', 'connection', 'content-length', 'transfer-encoding', 'keep-alive', 'expect']);

async function pass(endpoint: string, { headers, body }: ProxiedRequest): Promise<ProxyResponse> {
  const forwarded = Object.entries(headers).flatMap(([name, value]) =>
    typeof value === 'string' && !hopByHop.has(name) ? [[name, value] as const] : [],
  );
  const answer = await fetch(endpoint, { method: 'POST', headers: Object.fromEntries(forwarded), body });
  const kept = [...answer.headers].filter(([name]) => !hopByHop.has(name) && name !== 'content-encoding');
  return { status: answer.status, headers: Object.fromEntries(kept), body: await answer.text() };
}
