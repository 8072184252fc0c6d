import { demo } from '../../../infra/simulator/seed.ts';
import type { ProviderContract } from '../../../test/contract/provider-contracts.ts';

export const contract: ProviderContract = {
  trials: [{ op: 'branch', provider: { project: demo.neonProject }, params: {} }],
  deleteParent: ({ control }) => control.edit('neon.deleteProject', {}),
  live: { provider: { project: demo.neonProject }, lines: { branch: (name) => ({ name }) } },
};
