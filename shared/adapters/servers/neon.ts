import type { ServerProfile } from './profile.ts';

/** The codes for a project that may have no more branches are those that Neon’s users report. */
export const neon: ServerProfile = {
  responses: [
    { statuses: [422], body: /"(ROOT_)?BRANCHES_LIMIT_EXCEEDED"/, means: 'over-quota' },
    { statuses: [404], body: /outside the project this key is scoped to/i, means: 'no-access' },
  ],
};
