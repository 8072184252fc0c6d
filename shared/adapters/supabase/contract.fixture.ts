import { demoSupabaseProject } from '../../../infra/simulator/supabase/state.ts';
import type { ProviderContract } from '../../../test/contract/provider-contracts.ts';

export const contract: ProviderContract = {
  trials: [
    { op: 'branch', provider: { project: demoSupabaseProject }, params: {} },
    {
      op: 'auth_redirect',
      provider: { project: demoSupabaseProject },
      params: { url: 'https://pr-7.acme.example/**' },
    },
  ],
  deleteParent: ({ control }) => control.edit('supabase.deleteProject', {}),
  settle: ({ control }) => control.set({ supabase: { provisionMs: 0 } }),
  live: {
    provider: { project: demoSupabaseProject },
    lines: { branch: (name) => ({ name }), auth_redirect: (name) => ({ url: `https://${name}.example.com/**` }) },
    simSettings: { supabase: { provisionMs: 0, unlimited: true } },
  },
};
