import type { SecretSource } from '../../secrets/source.ts';
import type { Environment } from '../aws/aws-clients.ts';

/** Resolves `env://` from process environment variables, for local runs. Ignores the run's environment name. */
export function environmentSource(environment: Environment): SecretSource {
  return {
    async resolve(_environment, reference) {
      if (reference.scheme !== 'env')
        return { found: false, why: `${reference.scheme}:// is not an environment variable reference` };
      const { name } = reference;
      const value = environment[name];
      if (value === undefined) return { found: false, why: `the variable ${name} is not set` };
      if (value === '') return { found: false, why: `the variable ${name} is empty` };
      // Node.js has replaced the bytes that it could not decode.
      if (value.includes('\ufffd'))
        return { found: false, why: `the variable ${name} is not UTF-8 text: encode it, for example with base64` };
      return { found: true, value };
    },
  };
}
