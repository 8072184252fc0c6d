import type { ProviderContract } from '../../../test/contract/provider-contracts.ts';

/** An instance cannot be deleted without its key, so there is no `deleteParent`. */
export const contract: ProviderContract = {
  trials: [{ op: 'redirect_allow', provider: {}, params: { url: 'https://pr-7.acme.example/sso-callback' } }],
  live: {
    provider: {},
    lines: { redirect_allow: (name) => ({ url: `https://${name}.example.com/sso-callback` }) },
    refusal: (key) =>
      key.startsWith('sk_live_')
        ? 'CLERK_SECRET_KEY belongs to a production instance; use a development key'
        : undefined,
  },
};
