import { LockkeeperError } from '../errors/error.ts';
import { decodeBody } from '../input/decode.ts';
import { maxBytes } from '../input/limits.ts';
import { ResponseTooLarge, readBytes } from '../input/read-bytes.ts';
import { retryAfterOf } from './retry.ts';
import type { WireBody } from './wire-body.ts';

/** The part of `fetch` that the client uses. */
export type Fetch = (url: URL | string, init?: FetchInit) => Promise<FetchResponse>;

export interface FetchInit {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly redirect?: 'manual';
  readonly signal?: AbortSignal;
}

export interface FetchResponse {
  readonly status: number;
  readonly headers: Pick<Headers, 'get'>;
  readonly body: AsyncIterable<Uint8Array> | null;
}

export const maxResponseBytes = maxBytes.providerResponse;

/** The outcome of sending a request once. With `embedded`, `status` and `text` describe an error found in a 2xx response. */
export type Attempt =
  | {
      readonly kind: 'answered';
      readonly status: number;
      readonly retryAfter: string | null;
      readonly text: string;
      readonly headers: FetchResponse['headers'];
      readonly embedded?: true;
    }
  | { readonly kind: 'timed-out' }
  | { readonly kind: 'too-large' }
  /** A successful response that is not text in any encoding that it names. */
  | { readonly kind: 'undecodable' }
  /** A network failure. `why` is the system error code, such as ECONNRESET. */
  | { readonly kind: 'broken'; readonly why: string };

export interface OutgoingRequest {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: WireBody;
}

/**
 * Sends a request once and reads the response before `deadline`. Redirects are not followed, so credentials never reach another host.
 * @throws LockkeeperError if `send` rejects the address.
 */
export async function exchange(
  url: URL,
  request: OutgoingRequest,
  deadline: AbortSignal,
  send: Fetch,
): Promise<Attempt> {
  const hasAgent = Object.keys(request.headers).some((name) => name.toLowerCase() === 'user-agent');
  try {
    const response = await send(url, {
      method: request.method,
      headers: {
        accept: 'application/json',
        ...(!hasAgent && { 'user-agent': 'lockkeeper' }),
        ...request.headers,
        ...(request.body === undefined ? {} : { 'content-type': request.body.type }),
      },
      ...(request.body === undefined ? {} : { body: request.body.text }),
      redirect: 'manual',
      signal: deadline,
    });
    const bytes = await readBytes(response.body, maxResponseBytes);
    const text = decodeBody(bytes, response.headers.get('content-type'));
    // An error's text is only shown, so its status is worth more than its spelling.
    if (text === undefined && response.status < 300) return { kind: 'undecodable' };
    return {
      kind: 'answered',
      status: response.status,
      retryAfter: retryAfterOf(response),
      headers: response.headers,
      text: text ?? new TextDecoder().decode(bytes),
    };
  } catch (thrown) {
    if (deadline.aborted) return { kind: 'timed-out' };
    if (thrown instanceof LockkeeperError) throw thrown;
    if (thrown instanceof ResponseTooLarge) return { kind: 'too-large' };
    return { kind: 'broken', why: systemCode(thrown) };
  }
}

/** Returns only the error code, because fetch's messages can quote headers or hosts. */
export function systemCode(thrown: unknown): string {
  const cause = thrown instanceof Error ? thrown.cause : undefined;
  const code = typeof cause === 'object' && cause !== null && 'code' in cause ? cause.code : undefined;
  return typeof code === 'string' && /^[A-Z0-9_]{1,40}$/.test(code) ? code : 'connection failed';
}

type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** Appends the path and query to the base URL, preserving its path. Omits undefined query values. */
export function buildUrl(baseUrl: string, path: string, query: Query = {}): URL {
  const url = new URL(path === '' ? baseUrl : baseUrl.replace(/\/+$/, '') + path);
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined) url.searchParams.set(name, String(value));
  }
  return url;
}
