import { CodeBuildClient } from '@aws-sdk/client-codebuild';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { EventBridgeClient } from '@aws-sdk/client-eventbridge';
import { S3Client } from '@aws-sdk/client-s3';
import { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { SFNClient } from '@aws-sdk/client-sfn';
import { SQSClient } from '@aws-sdk/client-sqs';
import { SSMClient } from '@aws-sdk/client-ssm';
import { STSClient, type STSClientConfig } from '@aws-sdk/client-sts';
import { DynamoDBDocumentClient } from '@aws-sdk/lib-dynamodb';
import { proxySettings } from '../../http/proxy-settings.ts';
import { systemClock } from '../clock.ts';
import { retryThrottled } from './throttling.ts';

/** Environment variables. Read on every call, because one process may serve several installations. */
export type Environment = Readonly<Record<string, string | undefined>>;

export type CredentialProvider = Extract<STSClientConfig['credentials'], () => unknown>;

const providerKey = Symbol('credential provider');

/** Returns an environment whose clients use `provider` in place of the variables. Copies of it keep the provider. */
export const withCredentials = (environment: Environment, provider: CredentialProvider): Environment => ({
  ...environment,
  [providerKey]: provider,
});

/** Large enough for a burst of lines whose workers share one process. */
const sockets = { keepAlive: true, maxSockets: 128 };
const requestHandler = { connectionTimeout: 2_000, socketTimeout: 20_000, httpAgent: sockets, httpsAgent: sockets };

/** Clients are cached to reuse sockets and credentials. */
const cache = new Map<string, unknown>();

/** Returns the cached client for this endpoint, region and identity, creating it on first use. */
function client<T>(
  kind: string,
  service: string,
  environment: Environment,
  create: (settings: ReturnType<typeof settingsOf>) => T,
): T {
  const settings = settingsOf(service, environment);
  const key = JSON.stringify([
    kind,
    settings.endpoint,
    settings.region,
    environment['AWS_PROFILE'],
    environment['AWS_ACCESS_KEY_ID'],
  ]);
  const cached = cache.get(key);
  if (cached !== undefined) return cached as T; // the key includes `kind`, which determines the type
  const fresh = create(settings);
  cache.set(key, fresh);
  return fresh;
}

/** Unset values fall back to the SDK's default resolution. */
function settingsOf(service: string, environment: Environment) {
  const endpoint = environment[`AWS_ENDPOINT_URL_${service}`] || environment['AWS_ENDPOINT_URL'];
  const region = environment['AWS_REGION'] || environment['AWS_DEFAULT_REGION'];
  const credentials = (environment as { [providerKey]?: CredentialProvider })[providerKey] ?? keysOf(environment);
  const proxyEnv = proxySettings(environment);
  return {
    requestHandler: proxyEnv ? { ...requestHandler, httpsAgent: { ...sockets, proxyEnv } } : requestHandler,
    ...(endpoint ? { endpoint } : {}),
    ...(region ? { region } : {}),
    ...(credentials ? { credentials } : {}),
  };
}

/** Reads `environment` rather than `process.env`. They differ when several local emulators share a process. */
export function keysOf(environment: Environment): Awaited<ReturnType<CredentialProvider>> | undefined {
  const {
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
    AWS_SESSION_TOKEN: sessionToken,
  } = environment;
  if (!accessKeyId || !secretAccessKey) return undefined;
  return { accessKeyId, secretAccessKey, ...(sessionToken ? { sessionToken } : {}) };
}

const marshallOptions = { removeUndefinedValues: true };

/** Client for conditional writes. SDK retries are off, so that the caller can handle a lost response. */
export const dynamoWrites = (environment: Environment): DynamoDBDocumentClient =>
  client('dynamodb writes', 'DYNAMODB', environment, (settings) =>
    DynamoDBDocumentClient.from(new DynamoDBClient({ ...settings, maxAttempts: 1 }), { marshallOptions }),
  );

/** Client for reads, with SDK retries. */
export const dynamoReads = (environment: Environment): DynamoDBDocumentClient =>
  client('dynamodb reads', 'DYNAMODB', environment, (settings) =>
    DynamoDBDocumentClient.from(new DynamoDBClient(settings), { marshallOptions }),
  );

/** A custom endpoint overrides queue URLs, whose host names may not resolve with an emulator. */
export const sqs = (environment: Environment): SQSClient =>
  client(
    'sqs',
    'SQS',
    environment,
    (settings) => new SQSClient({ ...settings, useQueueUrlAsEndpoint: settings.endpoint === undefined }),
  );

/** SDK retries are off: `s3Objects` must know whether an earlier attempt may have succeeded. */
export const s3Writes = (environment: Environment): S3Client =>
  client(
    's3 writes',
    'S3',
    environment,
    (settings) => new S3Client({ ...settings, maxAttempts: 1, forcePathStyle: settings.endpoint !== undefined }),
  );

export const s3Reads = (environment: Environment): S3Client =>
  client(
    's3 reads',
    'S3',
    environment,
    (settings) => new S3Client({ ...settings, forcePathStyle: settings.endpoint !== undefined }),
  );

export const secretsManager = (environment: Environment): SecretsManagerClient =>
  client('secrets manager', 'SECRETS_MANAGER', environment, (settings) => new SecretsManagerClient(settings));

export const parameterStore = (environment: Environment): SSMClient =>
  client('parameter store', 'SSM', environment, (settings) => new SSMClient(settings));

export const eventBridge = (environment: Environment): EventBridgeClient =>
  client('eventbridge', 'EVENTBRIDGE', environment, (settings) => new EventBridgeClient(settings));

export const sfn = (environment: Environment): SFNClient =>
  client('step functions', 'SFN', environment, (settings) => new SFNClient(settings));

/** Retries only throttled requests, so that the caller can handle a lost response. */
export const codebuild = (environment: Environment): CodeBuildClient =>
  client('codebuild', 'CODEBUILD', environment, (settings) => {
    const builds = new CodeBuildClient({ ...settings, maxAttempts: 1 });
    builds.middlewareStack.add(
      (next) => (request) => retryThrottled(() => next(request), { clock: systemClock, withinMs: 5_000 }),
      { step: 'initialize' },
    );
    return builds;
  });

export const sts = (environment: Environment): STSClient =>
  client('sts', 'STS', environment, (settings) => new STSClient(settings));

/** The key for a process's cache of secrets. It includes the endpoint, because emulators that share a process use the same secret ids. */
export const secretCacheKey = (environment: Environment, ...names: readonly unknown[]): string =>
  JSON.stringify([...names, environment['AWS_ENDPOINT_URL_SECRETS_MANAGER']]);
