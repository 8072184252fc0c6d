import type { SimContext } from './context.ts';
import type { SimResponse } from './message.ts';
import type { Handler, Routes } from './router.ts';

export interface RateLimit<Context = unknown> {
  readonly requests: number;
  readonly windowMs: number;
  isOff?(ctx: Context): boolean;
  /** The provider's 429. Times are epoch ms. */
  refuse(resetAt: number, now: number): SimResponse;
}

/** Gives the routes one shared fixed-window limit. Counts are not saved, and start again when the state is reset. */
export function rateLimited<Context extends SimContext<object>>(
  routes: Routes<Context>,
  limit: RateLimit<Context>,
): Routes<Context> {
  const windows = new WeakMap<object, { resetAt: number; used: number }>();
  const limited =
    (handler: Handler<Context>): Handler<Context> =>
    (request, ctx) => {
      const last = windows.get(ctx.state);
      const { resetAt, used } = last && ctx.now < last.resetAt ? last : { resetAt: ctx.now + limit.windowMs, used: 0 };
      windows.set(ctx.state, { resetAt, used: used + 1 });
      return used < limit.requests || limit.isOff?.(ctx) ? handler(request, ctx) : limit.refuse(resetAt, ctx.now);
    };
  return Object.fromEntries(Object.entries(routes).map(([pattern, handler]) => [pattern, limited(handler)]));
}
