import { buildMs, type SimulatedProvider, unlessBearer } from '../kit/provider.ts';
import { netlifyEdits } from './edits.ts';
import { netlifyError } from './errors.ts';
import { netlifyRoutes } from './routes.ts';
import { demoNetlify, type NetlifyState, settings } from './state.ts';

export const netlify = {
  prefix: '/api/v1',
  seed: demoNetlify,
  settings,
  permissive: { unknownProjects: 'make', outcome: 'ready', outcomeMs: buildMs },
  routes: netlifyRoutes,
  edits: netlifyEdits,
  error: netlifyError,
  refuse: unlessBearer(() => netlifyError(401, 'Access Denied')),
} satisfies SimulatedProvider<NetlifyState>;
