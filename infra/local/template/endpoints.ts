/** The emulated region and account. */
export const region = 'us-east-1';
export const account = '000000000000';
export const installationName = 'lockkeeper';

/** Base URLs of the emulators, without a slash at the end. */
export interface Endpoints {
  readonly dynamodb: string;
  readonly sqs: string;
  readonly s3: string;
  /** Secrets Manager, SSM, EventBridge, Step Functions, CodeBuild and STS. */
  readonly aws: string;
  /** The first HTTP API, and function URLs. */
  readonly http: string;
  /** Each further HTTP API, by logical id. */
  readonly apis?: Readonly<Record<string, string>>;
}

export const apiUrl = ({ apis, http }: Endpoints, apiId: string): string => apis?.[apiId] ?? http;

export const arn = (service: string, resource: string): string => `arn:aws:${service}:${region}:${account}:${resource}`;

/** Dummy credentials for SDK clients. The key is redacted like any secret, so it must not be a common word: `local` would mask every `localhost`. */
export const credentials = {
  AWS_REGION: region,
  AWS_ACCESS_KEY_ID: 'local',
  AWS_SECRET_ACCESS_KEY: 'lockkeeper-embedded-key-that-opens-nothing',
} as const;

/** Returns the variables that point SDK clients at the emulator. */
export function endpointVariables(endpoints: Endpoints): Record<string, string> {
  return {
    ...credentials,
    AWS_ENDPOINT_URL_DYNAMODB: endpoints.dynamodb,
    AWS_ENDPOINT_URL_SQS: endpoints.sqs,
    AWS_ENDPOINT_URL_S3: endpoints.s3,
    AWS_ENDPOINT_URL_SECRETS_MANAGER: endpoints.aws,
    AWS_ENDPOINT_URL_SSM: endpoints.aws,
    AWS_ENDPOINT_URL_EVENTBRIDGE: endpoints.aws,
    AWS_ENDPOINT_URL_SFN: endpoints.aws,
    AWS_ENDPOINT_URL_CODEBUILD: endpoints.aws,
    AWS_ENDPOINT_URL_STS: endpoints.aws,
  };
}
