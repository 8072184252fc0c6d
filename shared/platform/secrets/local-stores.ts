import type { SecretSource } from '../../secrets/source.ts';
import type { Environment } from '../aws/aws-clients.ts';
import type { ApiSourceOptions } from './api/source.ts';
import { type CommandSourceOptions, commandSource } from './command-source.ts';

type StoreOptions = CommandSourceOptions & Pick<ApiSourceOptions, 'listedHost'>;

/** The external stores of a local run. */
export function localStores(
  options: StoreOptions,
): Record<'doppler' | 'op' | 'gcp-sm' | 'vault' | 'infisical', SecretSource> {
  return {
    doppler: commandSource('doppler', options),
    op: commandSource('op', options),
    'gcp-sm': commandSource('gcp-sm', options),
    vault: apiStore(options, 'LOCKKEEPER_VAULT_ADDR', {}),
    infisical: apiStore(options, 'LOCKKEEPER_INFISICAL_URL', {
      LOCKKEEPER_INFISICAL_URL:
        ['INFISICAL_DOMAIN', 'INFISICAL_API_URL'].find((name) => options.environment[name]) ??
        'LOCKKEEPER_INFISICAL_URL',
      LOCKKEEPER_INFISICAL_CLIENT_ID: 'INFISICAL_UNIVERSAL_AUTH_CLIENT_ID',
      LOCKKEEPER_INFISICAL_CLIENT_SECRET: 'INFISICAL_UNIVERSAL_AUTH_CLIENT_SECRET',
    }),
  };
}

/**
 * Uses the vendor's own variables unless `addressSetting` is set. The two sets are never mixed, so that no credential goes to the other's server.
 * @param vendorNames the vendor's variable for each setting that differs in more than the prefix.
 */
function apiStore(
  options: StoreOptions,
  addressSetting: string,
  vendorNames: Readonly<Record<string, string>>,
): SecretSource {
  const variables = environmentSource(options.environment);
  const vendorName = (setting: string): string => vendorNames[setting] ?? setting.replace(/^LOCKKEEPER_/, '');
  const standard: SecretSource = {
    resolve: (environment, reference) =>
      variables.resolve(
        environment,
        reference.scheme === 'env' ? { ...reference, name: vendorName(reference.name) } : reference,
      ),
  };
  const settings = options.environment[addressSetting] ? variables : standard;
  let store: Promise<SecretSource> | undefined;
  return {
    async resolve(environment, reference) {
      store ??= import('./api/source.ts').then(({ apiSource }) => apiSource({ ...options, settings }));
      return (await store).resolve(environment, reference);
    },
  };
}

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
