import { join } from 'node:path';
import { apiUrls } from '../../../../../infra/simulator/api-urls.ts';
import { permissiveSettings } from '../../../../../infra/simulator/registry/settings.ts';
import { type Sim, startSim } from '../../../../../infra/simulator/sim.ts';

/** Starts the simulated providers, which persist in the state folder. Every project exists and every build succeeds. */
export async function startFakeCloud(folder: string): Promise<Sim> {
  const sim = await startSim({ file: join(folder, 'cloud.json') });
  sim.control.set(permissiveSettings);
  return sim;
}

/** Points the adapters at the simulator, and overrides any real credentials in the environment. */
export function fakeVariables({ urls }: Pick<Sim, 'urls'>): Record<string, string> {
  return {
    SECRETS_SOURCE: 'simulated',
    NEON_API_KEY: 'simulated-neon-key',
    VERCEL_TOKEN: 'simulated-vercel-token',
    CLERK_SECRET_KEY: 'simulated-clerk-key',
    NETLIFY_AUTH_TOKEN: 'simulated-netlify-token',
    CLOUDFLARE_API_TOKEN: 'simulated-cloudflare-token',
    LAUNCHDARKLY_ACCESS_TOKEN: 'simulated-launchdarkly-token',
    SUPABASE_ACCESS_TOKEN: 'simulated-supabase-token',
    PLANETSCALE_SERVICE_TOKEN_ID: 'simulated-planetscale-id',
    PLANETSCALE_SERVICE_TOKEN: 'simulated-planetscale-token',
    ...apiUrls(urls),
    SIMULATED_APIS_URL: urls.rest,
  };
}
