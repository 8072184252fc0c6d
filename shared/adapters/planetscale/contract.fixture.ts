import { demoDatabase } from '../../../infra/simulator/planetscale/state.ts';
import type { ProviderContract } from '../../../test/contract/provider-contracts.ts';

export const contract: ProviderContract = {
  trials: [
    { op: 'branch', provider: demoDatabase, params: { parent: 'main' } },
    { op: 'password', provider: demoDatabase, params: { branch: 'main', name: 'app/pr-7' } },
    {
      op: 'deploy_request',
      provider: demoDatabase,
      params: { branch: 'schema', into: 'main' },
      arrange: ({ control }) => control.edit('planetscale.create', { branch: 'schema' }),
    },
  ],
  deleteParent: ({ control }) => control.edit('planetscale.deleteDatabase', {}),
  settle: ({ control }) => control.set({ planetscale: { provisionMs: 0 } }),
  live: {
    provider: demoDatabase,
    lines: { branch: (name) => ({ name }), password: (name) => ({ name, branch: 'main', role: 'reader' }) },
    simSettings: { planetscale: { provisionMs: 0 } },
  },
};
