import { z } from 'zod';
import type { Code } from '../../errors/codes.ts';
import { badResponse, LockkeeperError } from '../../errors/error.ts';
import { providerHttp } from '../../http/client.ts';
import { longestWaitMs } from '../../http/retry.ts';
import type { Clock } from '../../ports/clock.ts';

export interface SlackTransport {
  /** `https://slack.com/api`, or the address of a fake. */
  readonly baseUrl: string;
  readonly botToken: string;
  readonly clock: Clock;
  /** Masks secrets, including the bot token, in Slack's error messages. */
  readonly redact: (text: string) => string;
  /** Timeout per attempt, including reading the response. */
  readonly timeoutMs?: number;
  readonly fetch?: typeof fetch;
  /** Creates the timeout signal. Tests replace it to trigger timeouts. */
  readonly deadline?: (ms: number) => AbortSignal;
}

/** One method of Slack's Web API. */
interface SlackCall<T> {
  readonly method: string;
  /** Slack's write methods accept JSON, but read methods accept only forms. */
  readonly as: 'json' | 'form';
  readonly parameters: Readonly<Record<string, unknown>>;
  /** Whether the call is safe to retry. */
  readonly repeatable: boolean;
  readonly answer: z.ZodType<T>;
}

export type SlackApi = <T>(call: SlackCall<T>) => Promise<T>;

/** Kept short because Slack calls delay the run. */
const TIMEOUT_MS = 8_000;

const envelope = z.looseObject({ ok: z.boolean(), error: z.string().optional() });

/**
 * Calls Slack through the shared HTTP client. Slack reports errors with status 200, so the `error` field determines the code
 * (docs.slack.dev/apis/web-api).
 * @throws LockkeeperError PROVIDER_AGAIN (`details.at`), _AUTH, _NOT_FOUND, _INVALID, _TRANSIENT, _TIMEOUT or _RESPONSE, with `details` {
 * host: 'slack', method, error? }.
 */
export function slackApi(transport: SlackTransport): SlackApi {
  const { baseUrl, botToken, clock, redact } = transport;
  const http = providerHttp({
    adapter: 'slack',
    baseUrl,
    authorize: { authorization: `Bearer ${botToken}` },
    guard: { beforeWrite: () => {} },
    redact,
    clock,
    timeoutMs: transport.timeoutMs ?? TIMEOUT_MS,
    retries: 2,
    fetch: transport.fetch,
    deadline: transport.deadline,
  });
  return async ({ method, as, parameters, repeatable, answer }) => {
    const body = {
      body: parameters,
      encoding: as,
      ...(as === 'json' ? { contentType: 'application/json; charset=utf-8' } : {}),
    };
    const response = await http.send({
      method: 'POST',
      path: `/${method}`,
      ...body,
      idempotent: repeatable,
      answer: envelope,
    });
    if (!response.ok) throw slackError(method, response.error ?? 'no reason', clock.now());
    const read = answer.safeParse(response);
    if (read.success) return read.data;
    throw badResponse(`slack: ${method} returned an invalid response.`, { host: 'slack', method });
  };
}

function slackError(method: string, reason: string, now: number): LockkeeperError {
  const error = /^[a-z0-9_]{1,60}$/.test(reason) ? reason : 'an unknown reason';
  const code = codeOf(error);
  // Only 429 responses include a retry time, so use a fixed delay.
  const at = code === 'PROVIDER_AGAIN' ? { at: now + 15 * longestWaitMs } : {};
  return new LockkeeperError({
    code,
    message: `slack: ${method} was refused: ${error}.`,
    details: { host: 'slack', method, error, ...at },
  });
}

const notFoundErrors: ReadonlySet<string> = new Set([
  'channel_not_found',
  'not_in_channel',
  'is_archived',
  'message_not_found',
  'thread_not_found',
  'user_not_found',
  'user_not_in_channel',
]);
const authErrors: ReadonlySet<string> = new Set([
  'invalid_auth',
  'not_authed',
  'account_inactive',
  'token_revoked',
  'token_expired',
  'no_permission',
  'missing_scope',
  'not_allowed_token_type',
  'org_login_required',
  'ekm_access_denied',
  'access_denied',
]);
const transientErrors: ReadonlySet<string> = new Set([
  'internal_error',
  'fatal_error',
  'service_unavailable',
  'request_timeout',
  'team_added_to_org',
]);

function codeOf(error: string): Code {
  if (error === 'ratelimited' || error === 'rate_limited') return 'PROVIDER_AGAIN';
  if (notFoundErrors.has(error)) return 'PROVIDER_NOT_FOUND';
  if (authErrors.has(error)) return 'PROVIDER_AUTH';
  return transientErrors.has(error) ? 'PROVIDER_TRANSIENT' : 'PROVIDER_INVALID';
}
