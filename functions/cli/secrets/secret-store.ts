import {
  CreateSecretCommand,
  GetSecretValueCommand,
  PutSecretValueCommand,
  paginateListSecrets,
  type SecretsManagerClient,
} from '@aws-sdk/client-secrets-manager';
import { allPages } from '../../../shared/async/all-pages.ts';
import { codedError, usageError } from '../../../shared/errors/error.ts';
import { exceptionName } from '../../../shared/platform/aws/aws-errors.ts';
import { minSecretLength } from '../../../shared/redact/forms.ts';
import type { Redactor } from '../../../shared/redact/redactor.ts';
import type { KeyUse } from '../../../shared/secrets/key-ring.ts';
import type { Context } from '../model/context.ts';

/** An installation's secrets, named without their prefix: `github-app`, `preview/VERCEL_TOKEN`. */
export interface SecretStore {
  names(): Promise<string[]>;
  /** Undefined only if there is no value. An unreadable secret throws, so that no caller overwrites it as empty. */
  read(name: string): Promise<string | undefined>;
  /** Returns false, and changes nothing, if the secret exists. */
  create(name: string, value: string): Promise<boolean>;
  update(name: string, value: string): Promise<void>;
}

/** The limit of Secrets Manager. */
const MAX_BYTES = 65_536;

/** Every value is registered for masking. The SDK's idempotency tokens make its retries of a write safe. */
export function createSecretStore(client: SecretsManagerClient, prefix: string, redactor: Redactor): SecretStore {
  const checked = (name: string, value: string): string => {
    if (value.trim() === '' || Buffer.byteLength(value) > MAX_BYTES)
      throw usageError(
        `The value of ${name} is ${value.trim() === '' ? 'empty' : 'larger than 64 KiB'}. Nothing was stored.`,
      );
    redactor.register(value, name);
    return value;
  };
  const ignore = (name: string, expected?: string) => (error: Error) => {
    if (exceptionName(error) === expected) return undefined;
    if (exceptionName(error) !== 'InvalidRequestException') throw error;
    const hint = `If it is scheduled for deletion, run \`aws secretsmanager restore-secret --secret-id ${prefix}/${name}\`.`;
    throw codedError('STACK_INCOMPLETE', `The secret ${prefix}/${name} cannot be used: ${error.message}`, hint);
  };
  return {
    names: async () => (await secretNames(client, `${prefix}/`)).map((name) => name.slice(prefix.length + 1)),
    async read(name) {
      const found = await client
        .send(new GetSecretValueCommand({ SecretId: `${prefix}/${name}` }))
        .catch(ignore(name, 'ResourceNotFoundException'));
      const value = found?.SecretString ?? Buffer.from(found?.SecretBinary ?? []).toString();
      if (value) redactor.register(value, name);
      return value || undefined;
    },
    async create(name, value) {
      const command = new CreateSecretCommand({ Name: `${prefix}/${name}`, SecretString: checked(name, value) });
      return (await client.send(command).catch(ignore(name, 'ResourceExistsException'))) !== undefined;
    },
    async update(name, value) {
      await client
        .send(new PutSecretValueCommand({ SecretId: `${prefix}/${name}`, SecretString: checked(name, value) }))
        .catch(ignore(name));
    },
  };
}

export function warnIfUnmaskable({ reporter }: Pick<Context, 'reporter'>, name: string, value: string): void {
  if (value.length < minSecretLength)
    reporter.note(`${name} is shorter than ${minSecretLength} characters and cannot be masked in output.`);
}

export async function secretNames(client: SecretsManagerClient, prefix: string): Promise<string[]> {
  const pages = await allPages(paginateListSecrets({ client }, { Filters: [{ Key: 'name', Values: [prefix] }] }));
  const secrets = pages.flatMap(({ SecretList = [] }) => SecretList);
  return secrets.flatMap(({ Name }) => (Name?.startsWith(prefix) ? [Name] : []));
}

/** The functions name a key's secret by its ARN, so a new secret of the same name cannot replace a deleted one. @throws LockkeeperError STACK_INCOMPLETE */
export async function readKeySecret(store: SecretStore, prefix: string, use: KeyUse): Promise<string> {
  const secret = await store.read(`${use}-key`);
  if (secret !== undefined) return secret;
  const hint = 'See "A deleted secret" in docs/reference/state.md.';
  throw codedError('STACK_INCOMPLETE', `The secret ${prefix}/${use}-key does not exist or has no value.`, hint);
}
