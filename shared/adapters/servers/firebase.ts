import { withHint } from '../../errors/error.ts';
import type { ServerProfile } from './profile.ts';

/** A Firebase project has no authentication settings until someone opens them in its console. */
export const firebase: ServerProfile = {
  explain: (error, { kind }) =>
    kind === 'read-parent' && error.providerText.includes('CONFIGURATION_NOT_FOUND')
      ? withHint(
          error,
          'Set up the service at the provider first. For Firebase, open Authentication in the project’s console.',
        )
      : undefined,
};
