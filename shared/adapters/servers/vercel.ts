import type { ServerProfile } from './profile.ts';

/** Vercel updates one variable of a project at a time, and reports a duplicate in two ways. */
export const vercel: ServerProfile = {
  responses: [
    { statuses: [400, 409], body: /\benvs_ongoing_update\b/i, means: 'busy' },
    { statuses: [400, 409, 422], body: /env_conflict/i, means: 'exists' },
    { statuses: [403], body: /\bENV_ALREADY_EXISTS\b/i, means: 'exists' },
  ],
};
