import type { ServerProfile } from './profile.ts';

/** Sentry always sends a next link, and marks the end with `results="false"`. */
export const sentry: ServerProfile = {
  endsList: (parameters) => parameters.get('results') === 'false',
};
