import { type Scheme, storeSettingIn } from '../../secrets/reference.ts';
import type { SecretSource } from '../../secrets/source.ts';

/** Routes each reference to the source for its scheme. Refuses the stores' own settings, with which a plan could bypass the policy. */
export function routeByScheme(
  sources: Readonly<Record<Scheme, SecretSource> & { plugin?: SecretSource }>,
): SecretSource {
  return {
    async resolve(environment, reference) {
      const setting = storeSettingIn(reference);
      if (setting)
        return { found: false, why: `${setting} is reserved for access to a secret store, so no plan can read it` };
      const source = sources[reference.scheme];
      return source ? source.resolve(environment, reference) : { found: false, why: 'its plugin is not loaded' };
    },
  };
}
