import type { SimulatedProvider } from '../kit/provider.ts';
import { launchDarklyEdits } from './edits.ts';
import { launchDarklyError, launchDarklyRoutes, refuseLaunchDarkly } from './routes.ts';
import { demoLaunchDarkly, type LaunchDarklyState, settings } from './state.ts';

export const launchdarkly = {
  prefix: '/api/v2',
  seed: demoLaunchDarkly,
  settings,
  permissive: { unknownProjects: 'make' },
  routes: launchDarklyRoutes,
  edits: launchDarklyEdits,
  error: launchDarklyError,
  refuse: refuseLaunchDarkly,
} satisfies SimulatedProvider<LaunchDarklyState>;
