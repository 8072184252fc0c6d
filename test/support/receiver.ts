/** A real receiver of notifications on loopback. It verifies signatures with the Standard Webhooks library. */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { Webhook } from 'standardwebhooks';
import { listenOnLoopback } from '../../shared/platform/loopback.ts';
import { signingSecret, type WebhookEvent } from './harness/notifications.ts';

export interface Receiver {
  readonly url: string;
  /** The policy's entry in `private_hosts`. */
  readonly privateHost: object;
  /** The accepted requests. */
  readonly requests: { readonly path: string; readonly body: string }[];
  /** The events of those that were signed. */
  readonly events: WebhookEvent[];
  /** The status of the next answers. A redirect leads back to this receiver. */
  status: number | 'silent';
  close(): Promise<void>;
}

export async function startReceiver(): Promise<Receiver> {
  const server = createServer(async (request, response) => {
    const body = await text(request);
    if (self.status === 'silent') return;
    if (self.status >= 300) return void response.writeHead(self.status, { location: '/moved' }).end(request.url);
    try {
      if (request.headers['webhook-id'])
        self.events.push(new Webhook(signingSecret).verify(body, request.headers as never) as WebhookEvent);
    } catch {
      return void response.writeHead(401).end();
    }
    self.requests.push({ path: String(request.url), body });
    response.writeHead(self.status).end();
  });
  const { url, port, close } = await listenOnLoopback(server);
  const privateHost = { host: `127.0.0.1:${port}`, addresses: ['127.0.0.1'] };
  const self: Receiver = { url, privateHost, close, requests: [], events: [], status: 204 };
  return self;
}
