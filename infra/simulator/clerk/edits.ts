import { z } from 'zod';
import { edit } from '../control/edit.ts';
import { findOrThrow } from '../control/lookup.ts';
import type { SimContext } from '../state/world.ts';
import { addRedirect } from './redirects.ts';
import type { ClerkRedirect } from './state.ts';

const url = z.string();

/** Simulated user actions in Clerk's dashboard. */
export const clerkEdits = {
  'clerk.add': edit(z.strictObject({ url }), (input, scene) => ({ id: addRedirect(scene, input.url).id })),
  'clerk.set': edit(z.strictObject({ url, to: z.string() }), (input, scene) => {
    const found = redirectIn(scene, input.url);
    found.url = input.to;
    found.updatedAt = scene.moment();
    return { id: found.id };
  }),
  'clerk.delete': edit(z.strictObject({ url }), (input, scene) => ({ id: take(scene, input.url).id })),
  /** Deletes and recreates the URL, giving it a new id. */
  'clerk.recreate': edit(z.strictObject({ url }), (input, scene) => {
    take(scene, input.url);
    return { id: addRedirect(scene, input.url).id };
  }),
} as const;

function redirectIn(scene: SimContext, wanted: string): ClerkRedirect {
  return findOrThrow(`redirect URL ${wanted}`, scene.world.clerk.redirects, (each) => each.url === wanted);
}

function take(scene: SimContext, wanted: string): ClerkRedirect {
  const { redirects } = scene.world.clerk;
  const found = redirectIn(scene, wanted);
  redirects.splice(redirects.indexOf(found), 1);
  return found;
}
