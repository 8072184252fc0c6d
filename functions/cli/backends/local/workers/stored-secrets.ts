import type { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import type { SSMClient } from '@aws-sdk/client-ssm';
import { parameterOperations, secretOperations } from '../../../../../infra/local/aws/operations.ts';
import type { Vault } from '../../../../../infra/local/secrets/vault.ts';
import { parameterSource } from '../../../../../shared/platform/secrets/parameter-store.ts';
import { anySecretSource } from '../../../../../shared/platform/secrets/secrets-manager.ts';
import type { SecretSource } from '../../../../../shared/secrets/source.ts';

/** Resolves `aws-sm://` and `ssm://` from `secrets.json`, with an installation's rules and messages. Import it on demand: it loads the AWS SDK. */
export function storedSecretSource(vault: Vault, prefix: string): SecretSource {
  const operations = { ...secretOperations(vault), ...parameterOperations(vault) };
  const clientFor = (operation: string): unknown => ({
    send: async ({ input }: { input: unknown }) => operations[operation]?.(input),
  });
  const secrets = anySecretSource(clientFor('secretsmanager.GetSecretValue') as SecretsManagerClient, prefix);
  const parameters = parameterSource(clientFor('AmazonSSM.GetParameter') as SSMClient, prefix);
  return {
    resolve: (environment, reference) =>
      (reference.scheme === 'ssm' ? parameters : secrets).resolve(environment, reference),
  };
}
