import type { ServerProfile } from './profile.ts';

/** Cloudflare answers 400 for a deleted zone. */
export const cloudflare: ServerProfile = {
  responses: [{ statuses: [400], body: /"Invalid zone identifier"/i, means: 'not-found' }],
};
