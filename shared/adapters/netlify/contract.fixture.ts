import { demoSite } from '../../../infra/simulator/netlify/state.ts';
import type { ProviderContract } from '../../../test/contract/provider-contracts.ts';
import { variablesFor } from '../../../test/live/variables.ts';

export const contract: ProviderContract = {
  trials: [
    {
      op: 'env',
      provider: { site: 'storefront.netlify.app' },
      params: { values: { NOTE: { secret: 'env://NOTE' }, LEVEL: 3 } },
      secrets: { 'env://NOTE': 'correct-horse-battery' },
    },
  ],
  deleteParent: ({ control }) => control.edit('netlify.deleteSite', {}),
  live: { provider: { site: demoSite.site }, lines: { env: (name) => ({ branch: name, values: variablesFor(name) }) } },
};
