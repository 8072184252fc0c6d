/** `aws-sm://` and `ssm://` in local and CI runs. Import it on demand: it loads the AWS SDK. */
import type { GetSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import type { GetParameterCommand, SSMClient } from '@aws-sdk/client-ssm';
import { parameterOperations, secretOperations } from '../../../../../infra/local/aws/operations.ts';
import type { Vault } from '../../../../../infra/local/secrets/vault.ts';
import { problemOf } from '../../../../../shared/errors/error.ts';
import {
  type Environment,
  parameterStore,
  secretsManager,
  withCredentials,
} from '../../../../../shared/platform/aws/aws-clients.ts';
import { parameterSource } from '../../../../../shared/platform/secrets/parameter-store.ts';
import { anySecretSource } from '../../../../../shared/platform/secrets/secrets-manager.ts';
import type { Redactor } from '../../../../../shared/redact/redactor.ts';
import { secretOwnership } from '../../../../../shared/secrets/ownership.ts';
import type { SecretReference } from '../../../../../shared/secrets/reference.ts';
import type { Resolution, SecretSource } from '../../../../../shared/secrets/source.ts';
import { callerCredentials } from '../../credentials.ts';

interface AwsSecretOptions {
  readonly vault: Vault;
  readonly prefix: string;
  /** The command's own variables, so that it signs in only once. */
  readonly variables: Environment;
  readonly redactor: Pick<Redactor, 'register' | 'mask'>;
  readonly timeoutMs: number;
}

type AwsReference = Extract<SecretReference, { scheme: 'aws-sm' | 'ssm' }>;
type Send = (command: GetSecretValueCommand & GetParameterCommand) => Promise<unknown>;

/** What differs between the two services. `source` has an installation's rules and messages. */
const services = {
  'aws-sm': {
    connect: secretsManager,
    source: (send: Send, prefix: string) => anySecretSource({ send } as SecretsManagerClient, prefix),
    stored: (vault: Vault, SecretId: string) =>
      secretOperations(vault)['secretsmanager.GetSecretValue']?.({ SecretId }),
  },
  ssm: {
    connect: parameterStore,
    source: (send: Send, prefix: string) => parameterSource({ send } as SSMClient, prefix),
    stored: (vault: Vault, Name: string) => parameterOperations(vault)['AmazonSSM.GetParameter']?.({ Name }),
  },
} as const;

const idOf = (reference: AwsReference): string => (reference.scheme === 'ssm' ? reference.name : reference.id);

/** A value in `secrets.json` wins. After a timeout, later lookups at AWS fail at once, so that the step ends in time. */
export function awsSecretSource(options: AwsSecretOptions): SecretSource {
  let hasTimedOut = false;
  return {
    async resolve(environment, reference) {
      if (reference.scheme !== 'aws-sm' && reference.scheme !== 'ssm')
        return { found: false, why: `${reference.scheme}:// is not an AWS reference` };
      const { prefix, vault, redactor } = options;
      const stored = await storedAnswer(vault, reference).catch(() => undefined);
      // The source refuses a forbidden name before it sends anything.
      if (stored || secretOwnership(idOf(reference), prefix, environment) === 'forbidden')
        return services[reference.scheme].source(async () => stored, prefix).resolve(environment, reference);
      if (hasTimedOut) return { found: false, why: 'an earlier request to AWS timed out' };
      return readFromAws(options, environment, reference).catch((error: unknown) => {
        hasTimedOut ||= isTimeout(error);
        const why = isTimeout(error) ? 'the request to AWS timed out' : problemOf(error).message;
        return { found: false, why: redactor.mask(why).replace(/\.$/, '') };
      });
    },
  };
}

/** Rejects if `secrets.json` has no such name. */
const storedAnswer = async (vault: Vault, reference: AwsReference): Promise<unknown> =>
  services[reference.scheme].stored(vault, idOf(reference));

const isTimeout = (error: unknown): boolean =>
  error instanceof Error && error.cause instanceof Error && ['AbortError', 'TimeoutError'].includes(error.cause.name);

async function readFromAws(
  options: AwsSecretOptions,
  environment: string,
  reference: AwsReference,
): Promise<Resolution> {
  const { variables, prefix, redactor, timeoutMs } = options;
  const { connect, source } = services[reference.scheme];
  const ofArn = /^arn:[\w-]+:\w+:([a-z\d-]+):/.exec(idOf(reference))?.[1];
  const client = connect(
    withCredentials({ ...variables, ...(ofArn && { AWS_REGION: ofArn }) }, callerCredentials(variables)),
  );
  const region = await client.config.region().catch(() => undefined);
  if (!region)
    return { found: false, why: 'this run has no AWS region: set AWS_REGION, or name the secret by its ARN' };
  try {
    const { secretAccessKey, sessionToken = '' } = await client.config.credentials();
    for (const value of [secretAccessKey, sessionToken]) redactor.register(value, 'AWS credential');
  } catch (error) {
    const cause = redactor.mask((error as Error).message);
    const profile = variables['AWS_PROFILE'];
    const remedy = profile
      ? `sign in to the profile ${profile}, or unset AWS_PROFILE`
      : 'set AWS_PROFILE, or sign the CI job in to AWS';
    return {
      found: false,
      why: `this run has no AWS credentials (${cause}): ${remedy}`,
    };
  }
  const abortSignal = AbortSignal.timeout(Math.ceil(timeoutMs));
  const send: Send = (command) => (client as SSMClient).send(command as GetParameterCommand, { abortSignal });
  const result = await source(send, prefix).resolve(environment, reference);
  return result.found ? result : { found: false, why: `${result.why} (AWS region ${region})` };
}
