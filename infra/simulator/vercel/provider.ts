import { buildMs, type SimulatedProvider, unlessBearer } from '../kit/provider.ts';
import { buildPush } from './builds.ts';
import { vercelEdits } from './edits.ts';
import { vercelRoutes } from './routes.ts';
import { vercelError } from './shapes.ts';
import { demoVercel, settings, type VercelState } from './state.ts';

export const vercel = {
  prefix: '',
  seed: demoVercel,
  settings,
  permissive: { unknownProjects: 'make', anyBranch: true, builds: 'auto', outcome: 'READY', outcomeMs: buildMs },
  routes: vercelRoutes,
  edits: vercelEdits,
  error: (status, message, code = 'internal_server_error') => vercelError(status, code, message),
  refuse: unlessBearer(() =>
    vercelError(401, 'forbidden', 'The request has no authentication token', { missingToken: true }),
  ),
  onPush: buildPush,
} satisfies SimulatedProvider<VercelState>;
