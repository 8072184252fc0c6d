import type { SimResponse } from './message.ts';
import type { Handler, Routes } from './router.ts';

export interface RateLimit<Context = unknown> {
  readonly requests: number;
  readonly windowMs: number;
  isOff?(context: Context): boolean;
  /** The provider's 429. Times are epoch ms. */
  refuse(resetAt: number, now: number): SimResponse;
}

/** Gives the routes one shared fixed-window limit. Counts are not saved, and start again when the state is reset. */
export function rateLimited<Context extends { readonly world: object; readonly now: number }>(
  routes: Routes<Context>,
  limit: RateLimit<Context>,
): Routes<Context> {
  const windows = new WeakMap<object, { resetAt: number; used: number }>();
  const limited =
    (handler: Handler<Context>): Handler<Context> =>
    (request, context) => {
      const last = windows.get(context.world);
      const { resetAt, used } =
        last && context.now < last.resetAt ? last : { resetAt: context.now + limit.windowMs, used: 0 };
      windows.set(context.world, { resetAt, used: used + 1 });
      return used < limit.requests || limit.isOff?.(context)
        ? handler(request, context)
        : limit.refuse(resetAt, context.now);
    };
  return Object.fromEntries(Object.entries(routes).map(([pattern, handler]) => [pattern, limited(handler)]));
}
