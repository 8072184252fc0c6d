import { openObjectStore } from '../../infra/local/s3/object-store.ts';
import { s3Server } from '../../infra/local/s3/s3-server.ts';
import { createRequestCounter } from '../../infra/local/wire/request-counts.ts';
import { listenOnLoopback } from '../../shared/platform/loopback.ts';

/** A versioned bucket on the local emulator's S3 endpoint. */
export async function startBucket(): Promise<{ url: string; name: string; stop(): Promise<void> }> {
  const name = 'contract';
  const store = openObjectStore();
  store.createBucket(name, true);
  const listening = await listenOnLoopback(s3Server(store, createRequestCounter()));
  return { url: listening.url, name, stop: listening.close };
}
