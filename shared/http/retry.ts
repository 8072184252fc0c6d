/** Longest in-process wait. Longer waits requeue the job with a delay. */
export const longestWaitMs = 2_000;
/** Cap on `Retry-After`. */
const longestPauseMs = 24 * 60 * 60 * 1_000;

export interface RetryPolicy {
  /** Attempts after the first. */
  readonly retries: number;
  /** Initial backoff. Doubles with each retry, up to {@link longestWaitMs}. */
  readonly baseMs: number;
  /** Jitter source in [0, 1). Scales each wait to between 50% and 100%. */
  readonly random: () => number;
}

export interface FailedAttempt {
  /** Undefined after a network error. */
  readonly status?: number;
  /** The provider says that it is busy and did nothing, whatever the status. */
  readonly busy?: boolean;
  readonly retryAfter?: string | null;
  readonly idempotent: boolean;
  /** 0 for the first attempt. */
  readonly attempt: number;
}

export type NextStep =
  | { readonly step: 'wait'; readonly ms: number }
  | { readonly step: 'again'; readonly at: number }
  | { readonly step: 'give-up' };

/**
 * Decides whether to retry. Any request may be retried after 429 or 423, which have no effect. After 502, 503, 504 or a network error, only
 * idempotent requests are. A 500 is never retried: it tends to recur and its effect is unknown.
 * A `Retry-After` above two seconds returns `again` with a time in epoch ms, even if no retries remain.
 */
export function nextStep(failed: FailedAttempt, policy: RetryPolicy, now: number): NextStep {
  if (!mayRepeat(failed)) return { step: 'give-up' };
  const requestedMs = retryAfterMs(failed.retryAfter ?? null, now);
  if (requestedMs !== undefined && requestedMs > longestWaitMs) return { step: 'again', at: now + requestedMs };
  if (failed.attempt >= policy.retries) return { step: 'give-up' };
  const backoff = Math.min(policy.baseMs * 2 ** failed.attempt, longestWaitMs);
  return { step: 'wait', ms: Math.max(requestedMs ?? 0, Math.round(backoff * (0.5 + policy.random() / 2))) };
}

function mayRepeat({ status, busy, idempotent }: FailedAttempt): boolean {
  if (busy || status === 429 || status === 423) return true;
  return idempotent && (status === undefined || status === 502 || status === 503 || status === 504);
}

/** `Retry-After` in milliseconds from `now`: whole seconds or an HTTP date; undefined when it is neither. */
export function retryAfterMs(header: string | null, now: number): number | undefined {
  const text = header?.trim() ?? '';
  if (/^\d+$/.test(text)) return Math.min(Number(text) * 1_000, longestPauseMs);
  // Require a weekday, because Date.parse accepts almost any text.
  const date = /^[A-Z][a-z]{2,8}, /.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(date) ? undefined : Math.min(Math.max(date - now, 0), longestPauseMs);
}

/** `Retry-After`, or for a 429 without one, the date in `X-RateLimit-Reset`. Some APIs send that in epoch seconds, others in epoch ms. */
export function retryAfterOf({
  status,
  headers,
}: {
  readonly status: number;
  readonly headers: Pick<Headers, 'get'>;
}): string | null {
  const reset = headers.get('x-ratelimit-reset') ?? '';
  if (status !== 429 || headers.get('retry-after') !== null || !/^\d{10}(\d{3})?$/.test(reset))
    return headers.get('retry-after');
  return new Date(Math.ceil(Number(reset.padEnd(13, '0')) / 1_000) * 1_000).toUTCString();
}
