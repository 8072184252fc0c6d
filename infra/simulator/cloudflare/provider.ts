import { type SimulatedProvider, unlessBearer } from '../kit/provider.ts';
import { cloudflareEdits } from './edits.ts';
import { cloudflareError, cloudflareRoutes } from './routes.ts';
import { type CloudflareState, demoCloudflare, settings } from './state.ts';

export const cloudflare = {
  prefix: '/client/v4',
  seed: demoCloudflare,
  settings,
  permissive: { unknownProjects: 'make' },
  routes: cloudflareRoutes,
  edits: cloudflareEdits,
  error: (status, message) => cloudflareError(status, message),
  refuse: unlessBearer(() => cloudflareError(403, 'Authentication error', 10_000)),
} satisfies SimulatedProvider<CloudflareState>;
