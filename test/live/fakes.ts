import { demo } from '../../infra/simulator/seed.ts';
import type { Sim } from '../../infra/simulator/sim.ts';
import type { Environment } from '../../shared/platform/aws/aws-clients.ts';

/** The variables that make the fake providers the accounts under test. */
export const fakeVariables = ({ urls }: Sim): Environment => ({
  NEON_API_URL: urls.neon,
  NEON_API_KEY: 'fake-neon-key',
  LOCKKEEPER_LIVE_NEON_PROJECT: demo.neonProject,
  VERCEL_API_URL: urls.vercel,
  VERCEL_TOKEN: 'fake-vercel-token',
  LOCKKEEPER_LIVE_VERCEL_PROJECT: demo.vercelProjectName,
  LOCKKEEPER_LIVE_VERCEL_TEAM: demo.vercelTeam,
  CLERK_API_URL: urls.clerk,
  CLERK_SECRET_KEY: 'sk_test_fake-clerk-key',
});
