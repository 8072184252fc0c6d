import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { z } from 'zod';
import { tokenHeader } from './holder-endpoint.ts';
import type { LockRecord } from './lock-record.ts';

/** A connection to the process that holds the state folder. */
export interface Attachment {
  /** The variables that the holder shared. */
  readonly environment: Readonly<Record<string, string>>;
  /** Disconnects, allowing the holder to exit. */
  detach(): void;
  /** Resolves after `detach`, or when the holder exits or dies. */
  readonly closed: Promise<void>;
}

/** Returns undefined if the holder is exiting or gone. The caller should then try to take the lock again. */
export async function attach({ port, token }: LockRecord): Promise<Attachment | undefined> {
  const request = get({ host: '127.0.0.1', port, path: '/attach', headers: { [tokenHeader]: token }, agent: false });
  request.on('error', () => undefined); // handled below as a missing response
  const closed = new Promise<void>((resolve) => request.on('close', resolve));
  const [response] = (await once(request, 'response').catch(() => [])) as [IncomingMessage?];
  if (response?.statusCode !== 200) {
    request.destroy();
    return undefined;
  }
  const line = await firstLine(response);
  if (line === undefined) return undefined;
  return {
    environment: z.record(z.string(), z.string()).parse(JSON.parse(line)),
    closed,
    detach: () => request.destroy(),
  };
}

/** Keeps the connection open after the first line. */
function firstLine(response: IncomingMessage): Promise<string | undefined> {
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  let text = '';
  response
    .setEncoding('utf8')
    .on('data', (chunk: string) => {
      text += chunk;
      if (chunk.endsWith('\n')) resolve(text);
    })
    .on('error', () => resolve(undefined))
    .on('close', () => resolve(undefined));
  return promise;
}
