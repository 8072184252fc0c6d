import type { Code } from '../errors/codes.ts';
import type { RequestDetails } from '../errors/detail-fields.ts';
import type { LockkeeperError } from '../errors/error.ts';
import { formatSize, maxBytes } from '../input/limits.ts';
import type { Clock } from '../ports/clock.ts';
import { isoTime } from '../time/timestamps.ts';
import { classify, isBusy, type Meaning } from './classify.ts';
import { type CredentialSpec, credentialHint } from './credential.ts';
import { errorText } from './error-text.ts';
import { type Attempt, buildUrl, exchange, type Fetch } from './exchange.ts';
import { parseResponse } from './parse-response.ts';
import { ProviderError } from './provider-error.ts';
import type { ProviderHttp, ProviderRequest, WriteGuard } from './request.ts';
import { nextStep } from './retry.ts';
import { encodeBody } from './wire-body.ts';

/** The timeout covers one attempt, including reading the body. */
const httpDefaults = { timeoutMs: 30_000, retries: 4, retryBaseMs: 500 } as const;

/** The pause proposed to a caller that has no back-off of its own. */
const busyPauseMs = 20_000;

type Answered = Extract<Attempt, { kind: 'answered' }>;

export interface ProviderHttpOptions {
  readonly adapter: string;
  readonly baseUrl: string;
  /** Headers for every request, including the credential. */
  readonly authorize: Readonly<Record<string, string>>;
  /** Named in authentication errors. */
  readonly credential?: CredentialSpec | undefined;
  readonly guard: WriteGuard;
  /** Recognizes the error responses of particular servers. */
  readonly meaningOf?: (status: number, body: string) => Meaning | undefined;
  /** Must mask the credential as well as other secrets. */
  readonly redact: (text: string) => string;
  readonly clock: Clock;
  readonly timeoutMs?: number | undefined;
  readonly retries?: number | undefined;
  readonly retryBaseMs?: number | undefined;
  /** Jitter source, from 0 to 1. Omit to disable jitter. */
  readonly random?: (() => number) | undefined;
  readonly fetch?: Fetch | undefined;
  /** Creates the timeout signal. Tests replace it to trigger timeouts. */
  readonly deadline?: ((ms: number) => AbortSignal) | undefined;
}

/**
 * The HTTP client for all adapters. It retries according to {@link nextStep}, checks the write guard before each non-GET attempt, never
 * follows redirects, and redacts provider error text.
 * Errors have `details` { adapter, method, path, status?, exists?, overQuota?, at?, busy? }. A provider that is still busy after the retries causes
 * PROVIDER_AGAIN with `busy`, and the caller requeues the job. PROVIDER_TIMEOUT is never retried, because the request may still take effect.
 */
export function providerHttp(options: ProviderHttpOptions): ProviderHttp {
  const { adapter, guard, clock, redact, meaningOf } = options;
  const timeoutMs = options.timeoutMs ?? httpDefaults.timeoutMs;
  const policy = {
    retries: options.retries ?? httpDefaults.retries,
    baseMs: options.retryBaseMs ?? httpDefaults.retryBaseMs,
    random: options.random ?? (() => 1),
  };

  const attemptOnce = async <T>(request: ProviderRequest<T>): Promise<Attempt> => {
    if (!(request.readOnly ?? request.method === 'GET')) await guard.beforeWrite(timeoutMs);
    const attempt = await exchange(
      buildUrl(options.baseUrl, request.path, request.query),
      { method: request.method, headers: { ...options.authorize, ...request.headers }, ...encodeBody(request) },
      (options.deadline ?? AbortSignal.timeout)(timeoutMs),
      options.fetch ?? fetch,
    );
    if (attempt.kind !== 'answered' || attempt.status > 299) return attempt;
    const error = request.embeddedError?.(attempt.text);
    return error ? { ...attempt, ...error, embedded: true } : attempt;
  };

  const failure = (
    request: ProviderRequest<unknown>,
    code: Code,
    description: string,
    details: RequestDetails = {},
    providerText = '',
  ): LockkeeperError => {
    const path = redact(request.path);
    const isRedirect = Math.floor((details.status ?? 0) / 100) === 3;
    return new ProviderError(
      {
        code,
        message: `${adapter}: ${request.method} ${path || redact(options.baseUrl)} ${description}`,
        ...(isRedirect && {
          hint: 'Use the API’s final address. If it redirects to a sign-in page, check the credential.',
        }),
        details: { adapter, method: request.method, path, ...details },
      },
      providerText,
    );
  };

  const statusError = (
    request: ProviderRequest<unknown>,
    { status, text: body, embedded }: Answered,
  ): LockkeeperError => {
    const meaning = meaningOf?.(status, body);
    const { code, exists } = classify(status, body, meaning);
    const text = sentence(errorText(body, redact));
    const credential =
      code === 'PROVIDER_AUTH' && options.credential
        ? ` Check ${options.credential.variable}. ${credentialHint(options.credential)}`
        : '';
    const redirected = status < 400 ? ' (redirects are not followed)' : '';
    return failure(
      request,
      code,
      `returned ${embedded ? 'an error' : `${status}${redirected}`}${text === '' ? '.' : `: ${text}`}${credential}`,
      {
        status,
        ...(exists ? { exists } : {}),
        ...(meaning === 'over-quota' ? { overQuota: true } : {}),
        ...(embedded ? { embedded } : {}),
      },
      text,
    );
  };

  const saysBusy = ({ status, text }: Answered): boolean => isBusy(status, meaningOf?.(status, text));

  const stillBusy = (request: ProviderRequest<unknown>, status: number, body: string): LockkeeperError => {
    const at = clock.now() + Math.round(busyPauseMs * (1 - policy.random() / 2));
    const text = sentence(errorText(body, redact));
    return failure(request, 'PROVIDER_AGAIN', `returned ${status} (busy)${text === '' ? '.' : `: ${text}`}`, {
      status,
      at,
      busy: true,
    });
  };

  const errorOf = (
    request: ProviderRequest<unknown>,
    attempt: Exclude<Attempt, { kind: 'answered' }>,
  ): LockkeeperError => {
    switch (attempt.kind) {
      case 'timed-out':
        return failure(request, 'PROVIDER_TIMEOUT', `timed out after ${timeoutMs} ms.`);
      case 'too-large':
        return failure(
          request,
          'PROVIDER_RESPONSE',
          `returned a response that is too large. The limit is ${formatSize(maxBytes.providerResponse)}.`,
        );
      case 'undecodable':
        return failure(
          request,
          'PROVIDER_RESPONSE',
          'returned a response that is not valid UTF-8, and names no other encoding that fits.',
        );
      case 'broken':
        return failure(request, 'PROVIDER_TRANSIENT', `failed with a network error (${attempt.why}).`);
    }
  };

  const toResult = <T>(request: ProviderRequest<T>, attempt: Attempt): T => {
    if (attempt.kind !== 'answered') throw errorOf(request, attempt);
    const asksToRetry = attempt.status === 503 && attempt.retryAfter !== null && isIdempotent(request);
    if (saysBusy(attempt) || asksToRetry) throw stillBusy(request, attempt.status, attempt.text);
    if (attempt.status < 200 || attempt.status > 299 || attempt.embedded) throw statusError(request, attempt);
    request.onHeaders?.(attempt.headers, attempt.status);
    const answer = parseResponse(attempt.text, request.answer);
    if (answer.ok) return answer.value;
    throw failure(request, 'PROVIDER_RESPONSE', `returned an invalid response: ${errorText(answer.wrong, redact)}.`, {
      status: attempt.status,
    });
  };

  return {
    async send(request) {
      const idempotent = isIdempotent(request);
      for (let count = 0; ; count++) {
        const attempt = await attemptOnce(request);
        if (attempt.kind !== 'broken' && attempt.kind !== 'answered') return toResult(request, attempt);
        const status = attempt.kind === 'answered' ? attempt.status : undefined;
        const retryAfter = attempt.kind === 'answered' ? attempt.retryAfter : null;
        const busy =
          attempt.kind === 'answered' && (saysBusy(attempt) || request.retryOn?.includes(attempt.status) === true);
        const next = nextStep(
          { ...(status === undefined ? {} : { status }), busy, retryAfter, idempotent, attempt: count },
          policy,
          clock.now(),
        );
        if (next.step === 'give-up') return toResult(request, attempt);
        if (next.step === 'again') {
          throw failure(request, 'PROVIDER_AGAIN', `can be retried at ${isoTime(next.at)}.`, {
            at: next.at,
            status,
          });
        }
        await clock.sleep(next.ms);
      }
    },
  };
}

const isIdempotent = ({ idempotent, readOnly, method }: ProviderRequest<unknown>): boolean =>
  idempotent ?? (readOnly === true || (method !== 'POST' && method !== 'PATCH'));

/** Adds a final period so that a hint can follow. */
const sentence = (text: string): string => (text === '' || /[.!?…)]$/.test(text) ? text : `${text}.`);
