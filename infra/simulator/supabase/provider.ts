import { type SimulatedProvider, unlessBearer } from '../kit/provider.ts';
import { supabaseEdits } from './edits.ts';
import { supabaseError, supabaseRoutes } from './routes.ts';
import { demoSupabase, type SupabaseState, settings } from './state.ts';

export const supabase = {
  prefix: '/v1',
  seed: demoSupabase,
  settings,
  permissive: { unknownProjects: 'make', provisionMs: 0 },
  routes: supabaseRoutes,
  edits: supabaseEdits,
  error: supabaseError,
  refuse: unlessBearer(() => supabaseError(401, 'Unauthorized')),
} satisfies SimulatedProvider<SupabaseState>;
