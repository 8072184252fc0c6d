import { randomBytes } from 'node:crypto';
import type { Environment } from '../../shared/platform/aws/aws-clients.ts';

export type Service = 'DYNAMODB' | 'S3' | 'SQS' | 'SFN';

/** Where the store contracts create their resources: an emulator or an AWS account. */
export interface AwsTarget {
  /** Region, endpoints and explicit credentials, so that the SDK never searches for any. */
  readonly environment: Environment;
  /** How long a receive waits before the queue counts as empty. On AWS a short poll can miss messages. */
  readonly pollSeconds: number;
  /** The role of the state machines. */
  readonly roleArn: string | undefined;
}

export const emulatorAt = (url: string): AwsTarget => ({
  environment: {
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'emulator-key-id',
    AWS_SECRET_ACCESS_KEY: 'emulator-secret-key',
    AWS_ENDPOINT_URL: url,
  },
  pollSeconds: 0,
  roleArn: 'arn:aws:iam::000000000000:role/contract',
});

export const endpointOf = (environment: Environment, service: Service): string =>
  environment[`AWS_ENDPOINT_URL_${service}`] || environment['AWS_ENDPOINT_URL'] || '';

export const uniqueName = (): string => `lockkeeper-test-${randomBytes(6).toString('hex')}`;

/** Only ends a wait for something that never happens. No assertion depends on it. */
export const patience = { timeout: 300_000, interval: 50 };
