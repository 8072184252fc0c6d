import type { SimulatedProvider } from '../kit/provider.ts';
import { planetScaleEdits } from './edits.ts';
import { planetScaleError, planetScaleRoutes, refusePlanetScale } from './routes.ts';
import { demoPlanetScale, type PlanetScaleState, settings } from './state.ts';

export const planetscale = {
  prefix: '/v1',
  seed: demoPlanetScale,
  settings,
  permissive: { unknownProjects: 'make', provisionMs: 0 },
  routes: planetScaleRoutes,
  edits: planetScaleEdits,
  error: planetScaleError,
  refuse: refusePlanetScale,
} satisfies SimulatedProvider<PlanetScaleState>;
