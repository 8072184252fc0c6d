import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface Listening {
  readonly port: number;
  readonly url: string;
  /** Closes the server and every connection it still has. */
  close(): Promise<void>;
}

/** Listens on the loopback interface alone, on a free port. */
export async function listenOnLoopback(server: Server): Promise<Listening> {
  server.keepAliveTimeout = 60_000; // longer than any client here keeps an idle connection, so that none is closed under a request
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    port,
    url: `http://127.0.0.1:${port}`,
    async close() {
      const closed = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}
