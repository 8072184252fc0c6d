import { GetSecretValueCommand, type SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { LockkeeperError } from '../../errors/error.ts';
import { parseNumbersAsText } from '../../json/exact-json.ts';
import { secretOwnership } from '../../secrets/ownership.ts';
import type { Resolution, SecretSource } from '../../secrets/source.ts';
import { awsRequestError, exceptionName } from '../aws/aws-errors.ts';

/** Resolves `env://NAME` from the secret `<prefix>/<environment>/<NAME>`. */
export function secretsManagerSource(client: SecretsManagerClient, prefix: string): SecretSource {
  return {
    resolve: async (environment, reference) =>
      reference.scheme === 'env'
        ? secretText(client, `${prefix}/${environment}/${reference.name}`)
        : { found: false, why: `${reference.scheme}:// cannot be resolved from ${prefix}/${environment}/` },
  };
}

/**
 * Resolves `aws-sm://id#KEY` by name or ARN. The optional key selects a JSON property. Lockkeeper's own secrets and those of other
 * environments are refused, regardless of policy.
 */
export function anySecretSource(client: SecretsManagerClient, prefix: string): SecretSource {
  return {
    async resolve(environment, reference) {
      if (reference.scheme !== 'aws-sm')
        return { found: false, why: `${reference.scheme}:// is not a Secrets Manager reference` };
      if (secretOwnership(reference.id, prefix, environment) === 'forbidden')
        return { found: false, why: forbiddenSecretReason(reference.id, prefix, environment) };
      const result = await secretText(client, reference.id);
      return result.found && reference.key !== undefined ? memberOf(result.value, reference.id, reference.key) : result;
    },
  };
}

export const forbiddenSecretReason = (id: string, prefix: string, environment: string): string =>
  `${id} is not allowed: under ${prefix}/, this run can read only ${prefix}/${environment}/`;

/** Extracts a scalar property. Parse errors are discarded because they could quote the secret. */
function memberOf(text: string, id: string, key: string): Resolution {
  let parsed: unknown;
  try {
    parsed = parseNumbersAsText(text);
  } catch {
    return { found: false, why: `the secret ${id} is not a JSON object, so it has no key ${key}` };
  }
  const member =
    typeof parsed === 'object' && parsed !== null && Object.hasOwn(parsed, key)
      ? (parsed as Record<string, unknown>)[key]
      : undefined;
  if (member === undefined) return { found: false, why: `the secret ${id} has no key ${key}` };
  if (typeof member !== 'string' && typeof member !== 'number' && typeof member !== 'boolean')
    return { found: false, why: `the key ${key} of the secret ${id} is not a string, number or boolean` };
  return member === ''
    ? { found: false, why: `the key ${key} of the secret ${id} is empty` }
    : { found: true, value: String(member) };
}

/** Reads one of Lockkeeper's own secrets. @throws LockkeeperError SECRET_UNRESOLVED if it has no value; STORE_UNREACHABLE if the request fails. */
export async function readSecret(client: SecretsManagerClient, id: string): Promise<string> {
  const result = await secretText(client, id);
  if (!result.found)
    throw new LockkeeperError({ code: 'SECRET_UNRESOLVED', message: `Lockkeeper cannot start: ${result.why}.` });
  return result.value;
}

/** Messages for Secrets Manager errors that leave a reference unresolved. */
const reasons: Readonly<Record<string, string>> = {
  ResourceNotFoundException: 'does not exist, or has no value',
  AccessDeniedException: 'cannot be read: access denied',
  DecryptionFailure: 'cannot be decrypted with its KMS key',
  InvalidRequestException: 'is marked for deletion',
  InvalidParameterException: 'has an invalid name',
  ValidationException: 'has an invalid name',
};

/** Reads a secret string by name or ARN. @throws LockkeeperError STORE_UNREACHABLE */
export async function secretText(client: SecretsManagerClient, id: string): Promise<Resolution> {
  try {
    const { SecretString } = await client.send(new GetSecretValueCommand({ SecretId: id }));
    if (SecretString === undefined) return { found: false, why: `the secret ${id} is binary, not text` };
    if (SecretString === '') return { found: false, why: `the secret ${id} is empty` };
    return { found: true, value: SecretString };
  } catch (error) {
    const reason = reasons[exceptionName(error)];
    if (reason !== undefined) return { found: false, why: `the secret ${id} ${reason}` };
    throw awsRequestError(`reading the secret ${id}`, error);
  }
}
