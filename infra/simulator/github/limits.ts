/**
 * GitHub's rate limits for one installation, and conditional requests. Counts are not saved.
 * https://docs.github.com/en/rest/using-the-rest-api/rate-limits-for-the-rest-api
 * https://docs.github.com/en/graphql/overview/rate-limits-and-query-limits-for-the-graphql-api
 */

import { ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import type { Handler, Routes } from '../kit/router.ts';
import { sha1 } from './commits.ts';
import { githubError } from './errors.ts';
import type { Context } from './state.ts';
import { userOf } from './users.ts';

const [MINUTE, HOUR] = [60_000, 3_600_000];

/** The hourly limits are the minimum; a larger installation gets more. GitHub counts REST points per endpoint, the simulator in total. */
const limits = {
  core: { max: 5_000, ms: HOUR },
  graphql: { max: 5_000, ms: HOUR },
  corePoints: { max: 900, ms: MINUTE },
  graphqlPoints: { max: 2_000, ms: MINUTE },
  createdInMinute: { max: 80, ms: MINUTE },
  createdInHour: { max: 500, ms: HOUR },
} as const;
const maxConcurrent = 100;

type LimitName = keyof typeof limits;

interface Window {
  readonly resetAt: number;
  used: number;
}

const windows = new WeakMap<object, Partial<Record<LimitName, Window>>>();

function windowOf({ state, now }: Context, name: LimitName): Window {
  const all = windows.get(state) ?? {};
  windows.set(state, all);
  const last = all[name];
  const current =
    last && now < last.resetAt ? last : { resetAt: Math.ceil((now + limits[name].ms) / 1000) * 1000, used: 0 };
  all[name] = current;
  return current;
}

/** Applies the limits to every route that an installation token calls. */
export function withLimits(routes: Routes<Context>): Routes<Context> {
  const isExempt = (route: string): boolean => /^\w+ \/(app|codeload|login)|\/installation$/.test(route);
  return Object.fromEntries(
    Object.entries(routes).map(([route, handler]) => [route, isExempt(route) ? handler : limited(handler)]),
  );
}

function limited(handler: Handler<Context>): Handler<Context> {
  return (request, ctx) => {
    // A user's requests do not count against the installation.
    if (ctx.state.settings.unlimited || userOf(request, ctx)) return conditional(request, handler(request, ctx));
    const resource = request.path.endsWith('/graphql') ? 'graphql' : 'core';
    const { max } = limits[resource];
    const hourly = windowOf(ctx, resource);
    const refusal = hourly.used >= max ? exhausted(resource, ctx) : secondaryRefusal(request, ctx, resource);
    const answer = refusal ?? conditional(request, handler(request, ctx));
    if (!refusal && answer.status !== 304) hourly.used += 1;
    const { used, resetAt } = hourly;
    const state = { limit: max, remaining: max - used, used, reset: resetAt / 1000, resource };
    const headers = Object.fromEntries(
      Object.entries(state).map(([name, value]) => [`x-ratelimit-${name}`, String(value)]),
    );
    return { ...answer, headers: { ...answer.headers, ...headers } };
  };
}

/** GraphQL reports its primary limit with status 200. */
function exhausted(resource: 'core' | 'graphql', { state }: Context): SimResponse {
  const message = `API rate limit exceeded for installation ID ${state.app.installationId}.`;
  return resource === 'core' ? githubError(403, message) : ok({ errors: [{ type: 'RATE_LIMITED', message }] });
}

/** GitHub does not say which requests generate content. Here it is every REST `POST`: a comment, an issue or a check run. */
function secondaryRefusal(request: SimRequest, ctx: Context, resource: 'core' | 'graphql'): SimResponse | undefined {
  const { method, concurrent = 1 } = request;
  const message = 'You have exceeded a secondary rate limit. Please wait a few minutes before you try again.';
  const refusal = githubError(403, message);
  if (concurrent > maxConcurrent) return refusal;
  const costs: [LimitName, number][] = [[`${resource}Points`, resource === 'core' && method !== 'GET' ? 5 : 1]];
  if (resource === 'core' && method === 'POST') costs.push(['createdInHour', 1], ['createdInMinute', 1]);
  const [full] = costs.find(([name, cost]) => windowOf(ctx, name).used + cost > limits[name].max) ?? [];
  if (full)
    return {
      ...refusal,
      headers: { 'retry-after': String(Math.ceil((windowOf(ctx, full).resetAt - ctx.now) / 1000)) },
    };
  for (const [name, cost] of costs) windowOf(ctx, name).used += cost;
  return undefined;
}

function conditional({ method, headers }: SimRequest, answer: SimResponse): SimResponse {
  if (method !== 'GET' || answer.status !== 200) return answer;
  const etag = `W/"${sha1(answer.raw ?? JSON.stringify(answer.body))}"`;
  return headers['if-none-match'] === etag
    ? { status: 304, headers: { etag } }
    : { ...answer, headers: { ...answer.headers, etag } };
}
