import { CloudFormationClient, DescribeStacksCommand, type Stack } from '@aws-sdk/client-cloudformation';
import { codedError, type LockkeeperError } from '../../../../shared/errors/error.ts';
import { type ProxySettings, proxySettings } from '../../../../shared/http/proxy-settings.ts';
import type { CredentialProvider, Environment } from '../../../../shared/platform/aws/aws-clients.ts';
import { exceptionName } from '../../../../shared/platform/aws/aws-errors.ts';
import { callerCredentials } from '../credentials.ts';

/** Maps CloudFormation outputs to the environment variables that configure the ports. */
export const variableOfOutput = {
  TableName: 'TABLE_NAME',
  BucketName: 'BUCKET_NAME',
  ControlQueueUrl: 'CONTROL_QUEUE_URL',
} as const;

export interface AwsClientSettings {
  readonly region?: string;
  readonly endpoint?: string;
  readonly credentials: CredentialProvider | { accessKeyId: string; secretAccessKey: string };
  readonly requestHandler?: { httpsAgent: { proxyEnv: ProxySettings } };
}

/** Credentials, region and proxy settings for an SDK client. The SDK resolves everything else as usual. */
export function awsClientSettings(environment: Environment): AwsClientSettings {
  const region = environment['AWS_REGION'] || environment['AWS_DEFAULT_REGION'];
  const proxyEnv = proxySettings(environment);
  return {
    credentials: callerCredentials(environment),
    ...(region ? { region } : {}),
    ...(proxyEnv ? { requestHandler: { httpsAgent: { proxyEnv } } } : {}),
  };
}

/** Fetches a CloudFormation stack's outputs. @throws LockkeeperError STACK_UNKNOWN if it is missing or not an installation; AWS errors. */
export async function outputsOf(name: string, environment: Environment): Promise<Readonly<Record<string, string>>> {
  if (name === '')
    throw codedError('STACK_UNKNOWN', 'The installation’s name is empty.', 'Check the value of --installation.');
  const client = new CloudFormationClient(awsClientSettings(environment));
  try {
    const cfnStack = await describeStack(client, name);
    if (!cfnStack) throw installationNotFound(name);
    return requireOutputs(name, stackOutputs(cfnStack));
  } finally {
    client.destroy();
  }
}

export async function describeStack(client: CloudFormationClient, StackName: string): Promise<Stack | undefined> {
  try {
    return (await client.send(new DescribeStacksCommand({ StackName }))).Stacks?.[0];
  } catch (error) {
    // CloudFormation reports both a missing stack and an invalid name as ValidationError.
    if (exceptionName(error) === 'ValidationError') return undefined;
    throw error;
  }
}

export const stackOutputs = ({ Outputs = [] }: Stack): Record<string, string> =>
  Object.fromEntries(Outputs.map(({ OutputKey, OutputValue }) => [String(OutputKey), String(OutputValue)]));

const installationNotFound = (name: string): LockkeeperError =>
  codedError(
    'STACK_UNKNOWN',
    `CloudFormation stack ${JSON.stringify(name)} was not found in this account and region.`,
    'Check --installation, AWS_PROFILE and AWS_REGION.',
    { verb: 'setup', to: 'create the installation' },
  );

export function requireOutputs(
  name: string,
  outputs: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const missing = Object.keys(variableOfOutput).filter((output) => !outputs[output]);
  if (missing.length === 0) return outputs;
  const message = `CloudFormation stack ${name} is missing the outputs ${missing.join(', ')}. It is not a Lockkeeper installation, or is an older version.`;
  const hint = 'Check --installation. To update an older installation, see docs/guides/upgrade.md.';
  throw codedError('STACK_UNKNOWN', message, hint);
}

export interface CfnStack {
  /** For example `UPDATE_COMPLETE`. */
  readonly status: string;
  readonly description?: string;
  readonly outputs: Readonly<Record<string, string>>;
  readonly parameters: Readonly<Record<string, string>>;
}

/** The name prefix shared by all of the installation's secrets. */
export const prefixOf = (webhookSecret: string): string => webhookSecret.replace(/\/[^/]*$/, '');
