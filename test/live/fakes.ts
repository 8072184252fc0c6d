import { apiUrls } from '../../infra/simulator/api-urls.ts';
import { demoPages } from '../../infra/simulator/cloudflare/state.ts';
import { demoFlags } from '../../infra/simulator/launchdarkly/state.ts';
import { demoSite } from '../../infra/simulator/netlify/state.ts';
import { demoDatabase } from '../../infra/simulator/planetscale/state.ts';
import { demo } from '../../infra/simulator/seed.ts';
import type { Sim } from '../../infra/simulator/sim.ts';
import { demoSupabaseProject } from '../../infra/simulator/supabase/state.ts';
import type { Environment } from '../../shared/platform/aws/aws-clients.ts';

/** The variables that make the fake providers the accounts under test. */
export const fakeVariables = ({ urls }: Sim): Environment => ({
  ...apiUrls(urls),
  NEON_API_KEY: 'fake-neon-key',
  LOCKKEEPER_LIVE_NEON_PROJECT: demo.neonProject,
  VERCEL_TOKEN: 'fake-vercel-token',
  LOCKKEEPER_LIVE_VERCEL_PROJECT: demo.vercelProjectName,
  LOCKKEEPER_LIVE_VERCEL_TEAM: demo.vercelTeam,
  CLERK_SECRET_KEY: 'sk_test_fake-clerk-key',
  NETLIFY_AUTH_TOKEN: 'fake-netlify-token',
  LOCKKEEPER_LIVE_NETLIFY_SITE: demoSite.site,
  CLOUDFLARE_API_TOKEN: 'fake-cloudflare-token',
  LOCKKEEPER_LIVE_CLOUDFLARE_ACCOUNT: demoPages.account,
  LOCKKEEPER_LIVE_CLOUDFLARE_PROJECT: demoPages.project,
  LAUNCHDARKLY_ACCESS_TOKEN: 'fake-launchdarkly-token',
  LOCKKEEPER_LIVE_LAUNCHDARKLY_PROJECT: demoFlags.project,
  LOCKKEEPER_LIVE_LAUNCHDARKLY_ENVIRONMENT: demoFlags.environment,
  SUPABASE_ACCESS_TOKEN: 'fake-supabase-token',
  LOCKKEEPER_LIVE_SUPABASE_PROJECT: demoSupabaseProject,
  PLANETSCALE_SERVICE_TOKEN_ID: 'fake-planetscale-id',
  PLANETSCALE_SERVICE_TOKEN: 'fake-planetscale-token',
  LOCKKEEPER_LIVE_PLANETSCALE_ORGANIZATION: demoDatabase.organization,
  LOCKKEEPER_LIVE_PLANETSCALE_DATABASE: demoDatabase.database,
});
