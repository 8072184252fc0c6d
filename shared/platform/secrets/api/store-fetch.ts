import { anyReader } from '../../../advice/reader.ts';
import { problemSentences } from '../../../advice/sentences.ts';
import { LockkeeperError } from '../../../errors/error.ts';
import type { Fetch, FetchResponse } from '../../../http/exchange.ts';
import { LookupFailed } from './session.ts';

/** Returns the `fetch` of a server that the run's environment lists in `private_hosts`. */
export type ListedHost = (url: URL) => Promise<Fetch | undefined>;

export interface StoreRequest extends RequestInit {
  readonly listedHost?: ListedHost | undefined;
}

/**
 * Sends one request to a secret store, and follows no redirect. No plan can choose a store's server, so it needs no entry in the
 * policy. If it has one, that entry's rules apply.
 * @throws LookupFailed if they refuse the request.
 */
export async function fetchStore(url: string, { listedHost, ...init }: StoreRequest): Promise<FetchResponse> {
  try {
    const send = await listedHost?.(new URL(url));
    if (!send) return await fetch(url, { ...init, redirect: 'manual' });
    const request = new Request(url, init);
    return await send(url, {
      method: request.method,
      headers: Object.fromEntries(request.headers),
      ...(request.body && { body: await request.text() }),
      ...(init.signal && { signal: init.signal }),
    });
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    throw new LookupFailed(
      problemSentences(error.problem, anyReader)
        .replace(/^The /, 'the ')
        .replace(/\.\s*$/, ''),
    );
  }
}
