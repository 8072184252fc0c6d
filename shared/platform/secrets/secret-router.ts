import type { Scheme } from '../../secrets/reference.ts';
import type { SecretSource } from '../../secrets/source.ts';

/** Routes each secret reference to the source for its scheme. A string instead of a source explains why the scheme is unsupported. */
export function routeByScheme(sources: Readonly<Record<Scheme, SecretSource | string>>): SecretSource {
  return {
    async resolve(environment, reference) {
      const source = sources[reference.scheme];
      return typeof source === 'string' ? { found: false, why: source } : source.resolve(environment, reference);
    },
  };
}

export const localOnlyReason = (scheme: Scheme, prefix: string): string =>
  `${scheme}:// works only in local runs; in a deployed installation use env://NAME (the secret ${prefix}/<environment>/NAME), aws-sm:// or ssm://`;
