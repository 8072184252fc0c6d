import { type SimulatedProvider, unlessBearer } from '../kit/provider.ts';
import { clerkEdits } from './edits.ts';
import { clerkError, clerkRoutes } from './routes.ts';
import { type ClerkState, demoClerk, settings } from './state.ts';

export const clerk = {
  prefix: '/v1',
  seed: demoClerk,
  settings,
  routes: clerkRoutes,
  edits: clerkEdits,
  error: (status, message, code = 'internal_clerk_error') => clerkError(status, code, message),
  refuse: unlessBearer(() => clerkError(401, 'authentication_invalid', 'Unable to authenticate the request')),
} satisfies SimulatedProvider<ClerkState>;
