import { z } from 'zod';
import { editsOf, findOrThrow, takeOut } from '../kit/edit.ts';
import { addRedirect, type ClerkRedirect, type Context } from './state.ts';

const edit = editsOf<Context>();
const url = z.string();

/** Simulated user actions in Clerk's dashboard. */
export const clerkEdits = {
  'clerk.add': edit(z.strictObject({ url }), (input, ctx) => ({ id: addRedirect(ctx, input.url).id })),
  'clerk.set': edit(z.strictObject({ url, to: z.string() }), (input, ctx) => {
    const found = redirectIn(ctx, input.url);
    found.url = input.to;
    found.updatedAt = ctx.moment();
    return { id: found.id };
  }),
  'clerk.delete': edit(z.strictObject({ url }), (input, ctx) => ({ id: take(ctx, input.url).id })),
  /** Deletes and recreates the URL, giving it a new id. */
  'clerk.recreate': edit(z.strictObject({ url }), (input, ctx) => {
    take(ctx, input.url);
    return { id: addRedirect(ctx, input.url).id };
  }),
} as const;

function redirectIn(ctx: Context, wanted: string): ClerkRedirect {
  return findOrThrow(`redirect URL ${wanted}`, ctx.state.redirects, (each) => each.url === wanted);
}

const take = (ctx: Context, wanted: string): ClerkRedirect => takeOut(ctx.state.redirects, redirectIn(ctx, wanted));
