import { demoPages } from '../../../infra/simulator/cloudflare/state.ts';
import type { ProviderContract } from '../../../test/contract/provider-contracts.ts';
import { variablesFor } from '../../../test/live/variables.ts';

export const contract: ProviderContract = {
  trials: [
    {
      op: 'pages_env',
      provider: demoPages,
      params: { vars: { NOTE: { secret: 'env://NOTE' }, LEVEL: 3 } },
      secrets: { 'env://NOTE': 'correct-horse-battery' },
    },
  ],
  deleteParent: ({ control }) => control.edit('cloudflare.deleteProject', {}),
  live: { provider: demoPages, lines: { pages_env: (name) => ({ vars: variablesFor(name) }) } },
};
