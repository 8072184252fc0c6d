import { Octokit } from '@octokit/core';
import type { z } from 'zod';
import type { Details } from '../../../errors/detail-fields.ts';
import { LockkeeperError } from '../../../errors/error.ts';
import { errorText } from '../../../http/error-text.ts';
import { parseResponse } from '../../../http/parse-response.ts';
import { nextStep, type RetryPolicy } from '../../../http/retry.ts';
import { ResponseTooLarge, readBytes } from '../../../input/read-bytes.ts';
import type { Clock } from '../../../ports/clock.ts';
import { describeFailedCall, type FailedCall, failedCall, graphqlRateLimit, refusalOf } from './failed-call.ts';

/** A GitHub request in Octokit's format. Parameters not used in the route go into the query or body. */
export interface GithubCall {
  /** Absolute URLs are only for following GitHub's redirects. */
  readonly route: `${'GET' | 'POST' | 'PATCH' | 'DELETE'} /${string}` | `GET http${string}`;
  readonly parameters?: Readonly<Record<string, unknown>>;
  /** Omit for an unauthenticated request. */
  readonly authorization?: string;
  readonly accept?: string;
  /** Replaces the route in errors if the URL contains a secret. */
  readonly displayName?: string;
  /** Returns a redirect instead of following it. */
  readonly manualRedirect?: true;
  /** Response size limit in bytes. Defaults to 16 MiB. */
  readonly maxBytes?: number;
  /** Overrides the transport's timeout. */
  readonly timeoutMs?: number;
  /** Whether the request is safe to retry after a lost response. */
  readonly idempotent: boolean;
}

export interface GithubResponse {
  readonly bytes: Uint8Array;
  readonly contentType: string;
  /** URL of the next page, if any. */
  readonly next?: string;
  /** Target of a redirect that was not followed. */
  readonly location?: string;
}

export type GithubSend = (call: GithubCall) => Promise<GithubResponse>;

export interface GithubTransport {
  /** `https://api.github.com`, or the address of an Enterprise Server or a fake. */
  readonly baseUrl: string;
  readonly clock: Clock;
  readonly fetch?: typeof fetch | undefined;
  /** Masks secrets in GitHub's error messages. */
  readonly redact?: ((text: string) => string) | undefined;
  /** Timeout per attempt, including reading the response. */
  readonly timeoutMs?: number | undefined;
  /** Creates the timeout signal. Tests replace it to trigger timeouts. */
  readonly deadline?: ((ms: number) => AbortSignal) | undefined;
}

const DEFAULT_TIMEOUT_MS = 10_000;
const retries: RetryPolicy = { retries: 3, baseMs: 250, random: () => 1 };

/** Octokit errors include the request, so the cause is dropped if the URL is secret. */
const causeOf = ({ displayName }: GithubCall, { cause }: FailedCall): ErrorOptions =>
  displayName === undefined || cause instanceof ResponseTooLarge ? { cause } : {};

/** Creates a client without logging or credentials. Each call supplies its own authorization. */
function octokitOf({ baseUrl, fetch: send = fetch }: GithubTransport): Octokit {
  const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
  return new Octokit({
    baseUrl: baseUrl.replace(/\/+$/, ''),
    userAgent: 'lockkeeper',
    log: silent,
    request: { fetch: send },
  });
}

/**
 * Sends requests with the adapters' retry policy. Waits out rate limits of up to two seconds; longer ones throw PROVIDER_AGAIN with
 * `details.at` (epoch ms).
 * @throws LockkeeperError PROVIDER_AGAIN, _AUTH, _NOT_FOUND, _CONFLICT, _INVALID, _TRANSIENT or _TIMEOUT, with `details` { host: 'github',
 * route, status?, at? }.
 */
export function githubSend(transport: GithubTransport): GithubSend {
  const octokit = octokitOf(transport);
  const timeoutMs = transport.timeoutMs ?? DEFAULT_TIMEOUT_MS;
  const redact = transport.redact ?? ((text) => text);

  const attempt = async (call: GithubCall): Promise<GithubResponse | FailedCall> => {
    const deadline = (transport.deadline ?? AbortSignal.timeout)(call.timeoutMs ?? timeoutMs);
    try {
      const { data, headers } = await octokit.request(call.route, {
        ...call.parameters,
        headers: {
          ...(call.authorization === undefined ? {} : { authorization: call.authorization }),
          accept: call.accept ?? 'application/vnd.github+json',
          'x-github-api-version': '2022-11-28',
        },
        request: {
          signal: deadline,
          parseSuccessResponseBody: false,
          ...(call.manualRedirect ? { redirect: 'manual' } : {}),
        },
      });
      const [, next] = /<([^>]*)>\s*;\s*rel="next"/.exec(headers.link ?? '') ?? [];
      const bytes = await readBytes(data, call.maxBytes);
      const limited =
        call.route === 'POST /graphql' ? graphqlRateLimit(headers, bytes, transport.clock.now()) : undefined;
      if (limited) return limited;
      return {
        bytes,
        contentType: headers['content-type'] ?? '',
        ...(next === undefined ? {} : { next }),
        ...(headers.location === undefined ? {} : { location: headers.location }),
      };
    } catch (thrown) {
      return failedCall(thrown, deadline.aborted, transport.clock.now());
    }
  };

  const failure = (call: GithubCall, failed: FailedCall, at?: number): LockkeeperError => {
    const { code, reason } = describeFailedCall(failed, call.timeoutMs ?? timeoutMs, at);
    const text = failed.text === undefined ? '' : `: ${errorText(failed.text, redact)}`;
    const route = call.displayName ?? call.route;
    const refusal = refusalOf(failed);
    const details: Details<'CODE_HOST'> = {
      host: 'github',
      route,
      ...(refusal && { refusal }),
      ...(failed.status === undefined ? {} : { status: failed.status }),
      ...(at === undefined ? {} : { at }),
    };
    return new LockkeeperError({ code, message: `GitHub ${reason}${text} (${route})`, details }, causeOf(call, failed));
  };

  return async (call) => {
    for (let count = 0; ; count += 1) {
      const response = await attempt(call);
      if (!('failed' in response)) return response;
      if (response.failed === 'timed-out' || response.failed === 'unreadable') throw failure(call, response);
      const failed = { ...response.step, idempotent: call.idempotent, attempt: count };
      const next = nextStep(failed, retries, transport.clock.now());
      if (next.step === 'again') throw failure(call, response, next.at);
      if (next.step === 'give-up') throw failure(call, response);
      await transport.clock.sleep(next.ms);
    }
  };
}

/** @throws LockkeeperError CODE_HOST if the response does not match the schema. */
export function parseGithubResponse<T>(response: GithubResponse, shape: z.ZodType<T>, route: string): T {
  const read = parseResponse(Buffer.from(response.bytes).toString('utf8'), shape);
  if (read.ok) return read.value;
  throw new LockkeeperError({
    code: 'CODE_HOST',
    message: `GitHub returned an invalid response to ${route}: ${read.wrong}.`,
    details: { host: 'github', route },
  });
}
