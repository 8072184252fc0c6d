import { type SimulatedProvider, unlessBearer } from '../kit/provider.ts';
import { neonEdits } from './edits.ts';
import { neonError, neonRoutes } from './routes.ts';
import { demoNeon, type NeonState, settings } from './state.ts';

export const neon = {
  prefix: '/api/v2',
  seed: demoNeon,
  settings,
  permissive: { unknownProjects: 'make' },
  routes: neonRoutes,
  edits: neonEdits,
  error: (status, message, code = '') => neonError(status, code, message),
  refuse: unlessBearer(() => neonError(401, '', 'the credentials are not accepted')),
} satisfies SimulatedProvider<NeonState>;
