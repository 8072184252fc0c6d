import { GetParameterCommand, type SSMClient } from '@aws-sdk/client-ssm';
import { secretOwnership } from '../../secrets/ownership.ts';
import type { SecretSource } from '../../secrets/source.ts';
import { awsRequestError, exceptionName } from '../aws/aws-errors.ts';
import { forbiddenSecretReason } from './secrets-manager.ts';

/** Messages for Parameter Store errors that leave a reference unresolved. */
const reasons: Readonly<Record<string, string>> = {
  ParameterNotFound: 'does not exist',
  ParameterVersionNotFound: 'has no such version',
  AccessDeniedException: 'cannot be read: access denied',
  InvalidKeyId: 'cannot be decrypted with its KMS key',
  ValidationException: 'has an invalid name',
};

/** Resolves `ssm://name` with decryption. Under Lockkeeper's prefix, only the run's own environment is readable. */
export function parameterSource(client: SSMClient, prefix: string): SecretSource {
  return {
    async resolve(environment, reference) {
      if (reference.scheme !== 'ssm')
        return { found: false, why: `${reference.scheme}:// is not a Parameter Store reference` };
      const { name } = reference;
      if (secretOwnership(name, prefix, environment) === 'forbidden')
        return { found: false, why: forbiddenSecretReason(name, prefix, environment) };
      try {
        const { Parameter } = await client.send(new GetParameterCommand({ Name: name, WithDecryption: true }));
        const value = Parameter?.Value;
        return value ? { found: true, value } : { found: false, why: `the parameter ${name} is empty` };
      } catch (error) {
        if (exceptionName(error) === 'ValidationException' && /^[\w.-]+\//.test(name))
          return { found: false, why: `a parameter’s path starts with a slash: write ssm:///${name}` };
        const reason = reasons[exceptionName(error)];
        if (reason !== undefined) return { found: false, why: `the parameter ${name} ${reason}` };
        throw awsRequestError(`reading the parameter ${name}`, error);
      }
    },
  };
}
