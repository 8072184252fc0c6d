import { expect, it } from 'vitest';
import { byProvider } from '../../../../../infra/simulator/registry/providers.ts';
import { fakeVariables } from './fake-cloud.ts';

const urls = byProvider((provider) => provider.charAt(0));

it('sets the simulator’s URLs and dummy credentials', () => {
  expect(fakeVariables({ urls })).toMatchObject({
    SECRETS_SOURCE: 'simulated',
    NEON_API_KEY: 'simulated-neon-key',
    VERCEL_TOKEN: 'simulated-vercel-token',
    CLERK_SECRET_KEY: 'simulated-clerk-key',
    NEON_API_URL: 'n',
    VERCEL_API_URL: 'v',
    CLERK_API_URL: 'c',
    SIMULATED_APIS_URL: 'r',
  });
});
