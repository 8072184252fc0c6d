import {
  CloudFormationClient,
  CreateStackCommand,
  DeleteStackCommand,
  DescribeStackEventsCommand,
  type StackEvent,
  UpdateStackCommand,
} from '@aws-sdk/client-cloudformation';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { S3Client } from '@aws-sdk/client-s3';
import { DescribeSecretCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { GetCallerIdentityCommand, STSClient } from '@aws-sdk/client-sts';
import { DynamoDBDocumentClient } from '@aws-sdk/lib-dynamodb';
import { exceptionName } from '../../../../shared/platform/aws/aws-errors.ts';
import { dynamoTable } from '../../../../shared/platform/aws/dynamo-table.ts';
import type { Table } from '../../../../shared/ports/table.ts';
import type { AwsClientSettings } from '../../backends/remote/outputs.ts';
import { awsProbes } from '../../doctor/installation/aws-probes.ts';
import type { Probes } from '../../doctor/installation/probes.ts';
import type { Context } from '../../model/context.ts';
import { createSecretStore, type SecretStore } from '../../secrets/secret-store.ts';
import { type CodeBucket, codeBucket } from './code-bucket.ts';
import { type CfnStacks, cloudFormationStacks } from './find-installation.ts';
import { type RetainedData, retainedData } from './retained-data.ts';
import { type DriftRepair, planDriftRepair } from './revert-drift.ts';

/** The AWS account and region of the caller's credentials. */
export interface Account {
  readonly id: string;
  readonly region: string;
  readonly caller: string;
  readonly probes: Probes;
  readonly bucket: CodeBucket;
  readonly cfnStacks: CfnStacks;
  readonly data: RetainedData;
  table(name: string): Table;
  secrets(prefix: string): SecretStore;
  /** Also true while the secret is scheduled for deletion. */
  secretExists(name: string): Promise<boolean>;
  startDeployment(
    action: 'create' | 'update',
    installation: string,
    templateUrl: string,
    parameters: Readonly<Record<string, string>>,
  ): Promise<void>;
  /** @param parameters the names of the CloudFormation stack's parameters, which keep their values. */
  planDriftRepair(installation: string, parameters: readonly string[]): Promise<DriftRepair>;
  deleteStack(installation: string): Promise<void>;
  /** The resource events of the CloudFormation stack's latest operation, oldest first. */
  events(installation: string): Promise<StackEvent[]>;
  close(): void;
}

/** Verifies the credentials. @throws the SDK's error if they are missing or rejected. */
export async function openAccount(context: Context, settings: AwsClientSettings): Promise<Account> {
  const { environment, redactor } = context;
  const sts = new STSClient(settings);
  // STS alone would fall back to a default region.
  const formation = new CloudFormationClient(settings);
  const region = await formation.config.region();
  const { Account: id = '', Arn: caller = '' } = await sts
    .send(new GetCallerIdentityCommand({}))
    .finally(() => sts.destroy());
  const endpoint = environment['AWS_ENDPOINT_URL_S3'] || environment['AWS_ENDPOINT_URL'];
  const s3 = new S3Client({ ...settings, forcePathStyle: Boolean(endpoint) });
  const secrets = new SecretsManagerClient(settings);
  const dynamo = new DynamoDBClient(settings);
  const documents = DynamoDBDocumentClient.from(new DynamoDBClient(settings));
  const probes = awsProbes(environment, redactor, settings);
  return {
    id,
    region,
    caller,
    probes,
    bucket: codeBucket(s3, { id, region, endpoint }),
    cfnStacks: cloudFormationStacks(formation),
    data: retainedData({ dynamo, s3, secrets }, id, context),
    table: (name) => dynamoTable({ name, reads: documents, writes: documents, writeTimeout: 0 }),
    secrets: (prefix) => createSecretStore(secrets, prefix, redactor),
    secretExists: (SecretId) =>
      secrets.send(new DescribeSecretCommand({ SecretId })).then(
        () => true,
        (error: unknown) => (exceptionName(error) === 'ResourceNotFoundException' ? false : Promise.reject(error)),
      ),
    async startDeployment(action, StackName, TemplateURL, parameters) {
      const Parameters = Object.entries(parameters).map(([ParameterKey, ParameterValue]) => ({
        ParameterKey,
        ParameterValue,
      }));
      // The token lets CloudFormation recognize the SDK's retry after a lost response.
      const request = {
        StackName,
        TemplateURL,
        Parameters,
        Capabilities: ['CAPABILITY_IAM' as const],
        ClientRequestToken: `setup-${crypto.randomUUID()}`,
      };
      await (action === 'create'
        ? formation.send(new CreateStackCommand(request))
        : formation.send(new UpdateStackCommand(request)));
    },
    planDriftRepair: (installation, parameters) => planDriftRepair(formation, context, installation, parameters),
    deleteStack: async (StackName) => void (await formation.send(new DeleteStackCommand({ StackName }))),
    events: (installation) => latestEvents(formation, installation),
    close() {
      probes.close();
      for (const client of [formation, s3, secrets, dynamo, documents]) client.destroy();
    },
  };
}

async function latestEvents(client: CloudFormationClient, StackName: string): Promise<StackEvent[]> {
  const events: StackEvent[] = [];
  let NextToken: string | undefined;
  do {
    const page = await client.send(new DescribeStackEventsCommand({ StackName, NextToken }));
    for (const event of page.StackEvents ?? []) {
      if (event.ResourceType !== 'AWS::CloudFormation::Stack') events.unshift(event);
      else if (/^(CREATE|UPDATE|DELETE)_IN_PROGRESS$/.test(event.ResourceStatus ?? '')) return events;
    }
    NextToken = page.NextToken;
  } while (NextToken);
  return events;
}
