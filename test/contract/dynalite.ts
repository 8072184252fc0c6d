import type { AddressInfo } from 'node:net';
import dynalite from 'dynalite';

/** DynamoDB's emulator in this process. Its data is in memory, or in the folder `path`. */
export async function startDynalite(store: { path?: string } = {}): Promise<{ url: string; stop(): Promise<void> }> {
  const server = dynalite({ ...store, createTableMs: 0, deleteTableMs: 0, updateTableMs: 0 });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    stop: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
