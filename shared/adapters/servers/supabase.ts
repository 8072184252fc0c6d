import type { ServerProfile } from './profile.ts';

/** Supabase answers 400 for a deleted project. */
export const supabase: ServerProfile = {
  responses: [{ statuses: [400], body: /"Resource has been removed"/i, means: 'not-found' }],
};
