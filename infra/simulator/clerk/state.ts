import { z } from 'zod';
import type { SimContext } from '../kit/context.ts';
import { seededAt } from '../kit/demo.ts';
import { mixed } from '../kit/ids.ts';
import { pageSize } from '../kit/settings.ts';

export const settings = z.strictObject({
  pageSize,
  /** Whether `paginated=true` returns `{data, total_count}` instead of an array. */
  envelope: z.boolean(),
});

/** One Clerk instance and its redirect URLs, oldest first. */
export interface ClerkState {
  readonly instance: { readonly id: string; readonly environment: 'development' | 'production' };
  readonly redirects: ClerkRedirect[];
  readonly settings: z.output<typeof settings>;
}

export type Context = SimContext<ClerkState>;

export interface ClerkRedirect {
  readonly id: string;
  url: string;
  readonly createdAt: number;
  updatedAt: number;
}

export const clerkIds = {
  clerkInstance: 'ins_2mNpQrStUvWxYzAbCdEfGhIjKlM',
  /** A pre-existing redirect URL. */
  clerkRedirect: 'https://storefront.acme.example/sso-callback',
} as const;

export const demoClerk = (): ClerkState => ({
  settings: { pageSize: 500, envelope: false },
  instance: { id: clerkIds.clerkInstance, environment: 'development' },
  redirects: [
    { id: 'ru_2aBcDeFgHiJkLmNoPqRsTuVwXyZ', url: clerkIds.clerkRedirect, createdAt: seededAt, updatedAt: seededAt },
  ],
});

export function addRedirect(ctx: Context, url: string): ClerkRedirect {
  const at = ctx.moment();
  const redirect = { id: `ru_${mixed(ctx.source, 27)}`, url, createdAt: at, updatedAt: at };
  ctx.state.redirects.push(redirect);
  return redirect;
}
