import { z } from 'zod';
import type { Code } from '../../../errors/codes.ts';
import type { RequestDetails } from '../../../errors/detail-fields.ts';
import { parseResponse } from '../../../http/parse-response.ts';
import { ResponseTooLarge } from '../../../input/read-bytes.ts';
import { isPlainMap } from '../../../json/json-value.ts';
import { isoTime } from '../../../time/timestamps.ts';

export interface FailedCall {
  readonly failed: 'timed-out' | 'unreadable' | 'broken' | 'limited' | 'refused';
  readonly status?: number;
  /** The response body, not redacted. */
  readonly text?: string;
  /** Input for the retry policy. All rate limits are normalized to 429. */
  readonly step: { readonly status?: number; readonly retryAfter?: string };
  readonly cause: unknown;
}

/** GitHub recommends waiting at least a minute if it gives no retry time. */
const DEFAULT_RATE_LIMIT_SECONDS = 60;

/** Classifies an Octokit error. `now` is in epoch ms. */
export function failedCall(cause: unknown, timedOut: boolean, now: number): FailedCall {
  if (timedOut) return { failed: 'timed-out', step: {}, cause };
  if (cause instanceof ResponseTooLarge) return { failed: 'unreadable', step: {}, cause };
  const response = responseOf(cause);
  if (response === undefined) return { failed: 'broken', step: {}, cause };
  const { status, headers } = response;
  const text = typeof response.data === 'string' ? response.data : JSON.stringify(response.data ?? '');
  const wait = rateLimitDelay(status, headers, text, now);
  if (wait !== undefined) return { failed: 'limited', status, text, step: { status: 429, retryAfter: wait }, cause };
  const retryAfter = headers['retry-after'];
  const step = { status, ...(retryAfter === undefined ? {} : { retryAfter }) };
  return { failed: 'refused', status, text, step, cause };
}

/** GraphQL reports a rate limit with status 200 and an error in the body. Undefined for any other response. */
export function graphqlRateLimit(
  headers: Readonly<Record<string, string | number | undefined>>,
  bytes: Uint8Array,
  now: number,
): FailedCall | undefined {
  const read = parseResponse(Buffer.from(bytes).toString('utf8'), graphqlErrors);
  if (!read.ok) return undefined;
  const error = read.value.errors.find(
    ({ type = '', message }) => type.startsWith('RATE_LIMIT') || (type !== 'NOT_FOUND' && /rate limit/i.test(message)),
  );
  if (!error) return undefined;
  const response = { status: 429, headers, data: error.message };
  return failedCall(Object.assign(new Error(error.message), { response }), false, now);
}

const graphqlErrors = z.object({ errors: z.array(z.object({ type: z.string().optional(), message: z.string() })) });

/** Returns the error code and message fragment. `at` is the retry time, if any. */
export function describeFailedCall(
  { failed, status = 0 }: FailedCall,
  timeoutMs: number,
  at: number | undefined,
): { readonly code: Code; readonly reason: string } {
  if (at !== undefined) return { code: 'PROVIDER_AGAIN', reason: `asked Lockkeeper to retry at ${isoTime(at)}` };
  if (failed === 'timed-out') return { code: 'PROVIDER_TIMEOUT', reason: `did not respond within ${timeoutMs} ms` };
  if (failed === 'unreadable') return { code: 'CODE_HOST', reason: 'returned a response that is too large' };
  if (failed === 'broken')
    return { code: 'PROVIDER_TRANSIENT', reason: 'could not be reached, or closed the connection' };
  if (failed === 'limited') return { code: 'PROVIDER_TRANSIENT', reason: 'is rate limiting requests' };
  return { code: codeOf(status), reason: `returned ${status}` };
}

/** Classifies the refusals that share their status with others, so that only GitHub's text tells them apart. */
export function refusalOf({ status, text = '' }: FailedCall): RequestDetails['refusal'] {
  if (/no commit found/i.test(text)) return 'unknown-commit';
  return status === 410 && /disabled/i.test(text) ? 'disabled' : undefined;
}

function codeOf(status: number): Code {
  if (status === 401 || status === 403) return 'PROVIDER_AUTH';
  if (status === 404 || status === 410) return 'PROVIDER_NOT_FOUND';
  if (status === 409) return 'PROVIDER_CONFLICT';
  return status >= 500 ? 'PROVIDER_TRANSIENT' : 'PROVIDER_INVALID';
}

/**
 * Returns a `Retry-After` value if the response is a rate limit. A 403 counts only with the documented headers or message.
 * https://docs.github.com/en/rest/using-the-rest-api/rate-limits-for-the-rest-api
 */
function rateLimitDelay(status: number, headers: Headers, text: string, now: number): string | undefined {
  if (status !== 403 && status !== 429) return undefined;
  const exhausted = headers['x-ratelimit-remaining'] === '0';
  if (headers['retry-after'] !== undefined) return headers['retry-after'];
  if (status === 403 && !exhausted && !/secondary rate limit|abuse detection/i.test(text)) return undefined;
  const reset = Number(headers['x-ratelimit-reset']);
  const seconds = exhausted && reset > 0 ? Math.max(0, Math.ceil(reset - now / 1000)) : DEFAULT_RATE_LIMIT_SECONDS;
  return String(seconds);
}

type Headers = Readonly<Record<string, string | undefined>>;

/** Extracts the response from a RequestError. Avoids `instanceof`, because several Octokit versions may be loaded. */
function responseOf(thrown: unknown): { status: number; headers: Headers; data: unknown } | undefined {
  if (!(thrown instanceof Error) || !('response' in thrown) || !isPlainMap(thrown.response)) return undefined;
  const { status, headers, data } = thrown.response;
  if (typeof status !== 'number') return undefined;
  const given = Object.entries(isPlainMap(headers) ? headers : {}).filter(([, value]) => value !== undefined);
  return { status, headers: Object.fromEntries(given.map(([name, value]) => [name, String(value)])), data };
}
