import { demoFlags } from '../../../infra/simulator/launchdarkly/state.ts';
import type { ProviderContract } from '../../../test/contract/provider-contracts.ts';
import { isProduction } from './environment.ts';

export const contract: ProviderContract = {
  trials: [
    {
      op: 'flag_target',
      provider: demoFlags,
      params: { flag: 'new-checkout', context_kind: 'url', key: 'https://pr-7.acme.example' },
    },
  ],
  deleteParent: ({ control }) => control.edit('launchdarkly.delete', {}),
  live: {
    provider: demoFlags,
    lines: { flag_target: (key) => ({ flag: 'lockkeeper-test', key }) },
    refusal: (_token, provider) => (isProduction(provider) ? 'use a test environment, not production' : undefined),
  },
};
