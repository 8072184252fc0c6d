import { demoDatabase } from '../../../infra/simulator/planetscale/state.ts';
import type { ProviderContract } from '../../../test/contract/provider-contracts.ts';

export const contract: ProviderContract = {
  trials: [
    { op: 'branch', provider: demoDatabase, params: { parent: 'main' } },
    { op: 'password', provider: demoDatabase, params: { branch: 'main', name: 'app/pr-7' } },
  ],
  deleteParent: ({ control }) => control.edit('planetscale.deleteDatabase', {}),
  settle: ({ control }) => control.set({ planetscale: { provisionMs: 0 } }),
  live: {
    provider: demoDatabase,
    lines: { branch: (name) => ({ name }), password: (name) => ({ name, branch: 'main', role: 'reader' }) },
    simSettings: { planetscale: { provisionMs: 0 } },
  },
};
