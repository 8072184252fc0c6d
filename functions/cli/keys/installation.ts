import { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { parseKeySecret } from '../../../shared/secrets/keys.ts';
import { everyRepository } from '../../../shared/store/repositories/known-repository.ts';
import { withAwsErrors } from '../backends/remote/aws-problem.ts';
import { installationFromOutputs } from '../backends/remote/installation.ts';
import { awsClientSettings, outputsOf, prefixOf } from '../backends/remote/outputs.ts';
import type { Context } from '../model/context.ts';
import { createSecretStore, readKeySecret } from '../secrets/secret-store.ts';
import type { KeyStore } from './survey.ts';

/** Reads the table and changes the two secrets with the caller's own credentials. No function of the installation may write them. */
export function withInstallationKeys<T>(
  installation: string,
  { environment, redactor }: Context,
  use: (store: KeyStore) => Promise<T>,
): Promise<T> {
  const client = new SecretsManagerClient(awsClientSettings(environment));
  return withAwsErrors(async () => {
    const outputs = await outputsOf(installation, environment);
    const prefix = prefixOf(String(outputs['WebhookSecretName']));
    const secrets = createSecretStore(client, prefix, redactor);
    const { table } = installationFromOutputs(installation, outputs, environment).store;
    return use({
      table,
      repositories: async () => (await everyRepository(table)).map(({ id }) => id),
      async read(key) {
        const secret = await readKeySecret(secrets, prefix, key);
        const { key: current, previous } = parseKeySecret(secret);
        for (const value of [current, ...previous]) redactor.register(value, `${key} key`);
        return secret;
      },
      write: (key, secret) => secrets.update(`${key}-key`, secret),
    });
  }).finally(() => client.destroy());
}
