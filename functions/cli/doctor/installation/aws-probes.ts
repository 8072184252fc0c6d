import { CloudFormationClient, type Stack } from '@aws-sdk/client-cloudformation';
import { BatchGetProjectsCommand, CodeBuildClient } from '@aws-sdk/client-codebuild';
import { IAMClient, paginateGetAccountAuthorizationDetails } from '@aws-sdk/client-iam';
import { GetAccountSettingsCommand, LambdaClient, ListEventSourceMappingsCommand } from '@aws-sdk/client-lambda';
import { HeadObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { GetScheduleCommand, SchedulerClient } from '@aws-sdk/client-scheduler';
import { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { ServiceQuotasClient } from '@aws-sdk/client-service-quotas';
import { GetTopicAttributesCommand, SNSClient } from '@aws-sdk/client-sns';
import { GetQueueAttributesCommand, SQSClient } from '@aws-sdk/client-sqs';
import { memoryCapName } from '../../../../infra/constructs/settings.ts';
import { allPages } from '../../../../shared/async/all-pages.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import type { Environment } from '../../../../shared/platform/aws/aws-clients.ts';
import { statusOf } from '../../../../shared/platform/aws/aws-errors.ts';
import { systemClock } from '../../../../shared/platform/clock.ts';
import { githubApp } from '../../../../shared/platform/github/client/app.ts';
import { isClientAccepted } from '../../../../shared/platform/github/client/app-client.ts';
import { githubSend } from '../../../../shared/platform/github/client/send.ts';
import { githubSiteUrl } from '../../../../shared/platform/github/client/urls.ts';
import { GITHUB_API_URL } from '../../../../shared/platform/github/code-host.ts';
import { secretText } from '../../../../shared/platform/secrets/secrets-manager.ts';
import { SLACK_API_URL, slackChat } from '../../../../shared/platform/slack/chat.ts';
import type { Redactor } from '../../../../shared/redact/redactor.ts';
import { awsClientSettings, type CfnStack, describeStack, stackOutputs } from '../../backends/remote/outputs.ts';
import { webhookAddress } from '../../backends/remote/webhook-address.ts';
import { secretNames } from '../../secrets/secret-store.ts';
import { readBuildQuota } from './build-quota.ts';
import type { Probes } from './probes.ts';

/** Matches GitHub's webhook delivery timeout. */
const PING_TIMEOUT_MS = 10_000;

export interface AwsProbes extends Probes {
  close(): void;
}

/** Creates the probes with the caller's AWS credentials and region. Every secret they read is registered for masking. */
export function awsProbes(
  environment: Environment,
  redactor: Redactor,
  settings = awsClientSettings(environment),
): AwsProbes {
  const clients = {
    formation: new CloudFormationClient(settings),
    builds: new CodeBuildClient(settings),
    quotas: new ServiceQuotasClient(settings),
    scheduler: new SchedulerClient(settings),
    iam: new IAMClient(settings),
    lambda: new LambdaClient(settings),
    s3: new S3Client({
      ...settings,
      forcePathStyle: Boolean(environment['AWS_ENDPOINT_URL_S3'] || environment['AWS_ENDPOINT_URL']),
    }),
    secrets: new SecretsManagerClient(settings),
    sns: new SNSClient(settings),
    sqs: new SQSClient({ ...settings, useQueueUrlAsEndpoint: !environment['AWS_ENDPOINT_URL'] }),
  };
  return {
    async cfnStack(name) {
      const found = await describeStack(clients.formation, name);
      return found && toCfnStack(found);
    },
    scheduleState: (name) => scheduleState(clients.scheduler, name),
    secret: (id) => secret(clients.secrets, redactor, id),
    depth: (url) => depth(clients.sqs, url),
    mappingState: (url) => mappingState(clients, url),
    subscriptions: (topic) => subscriptions(clients.sns, topic),
    concurrency: async () =>
      (await clients.lambda.send(new GetAccountSettingsCommand({}))).AccountLimit?.ConcurrentExecutions ?? 0,
    buildQuota: (size) => readBuildQuota(clients.quotas, size),
    projects: async (names) =>
      ((await clients.builds.send(new BatchGetProjectsCommand({ names: [...names] }))).projects ?? []).map(({ name }) =>
        String(name),
      ),
    missingSources: (projects) => missingSources(clients, projects),
    secretNames: (prefix) => secretNames(clients.secrets, prefix),
    iamDetails: () => iamDetails(clients.iam),
    ping: (url) => ping(webhookAddress(url, environment['AWS_ENDPOINT_URL'])),
    pageStatus: (url) => statusAt(webhookAddress(url, environment['AWS_ENDPOINT_URL'])),
    acceptsClient(client, apiUrl = environment['GITHUB_API_URL'] || GITHUB_API_URL) {
      redactor.register(client.clientSecret, 'github-client-secret');
      const site = githubSend({ baseUrl: githubSiteUrl(apiUrl), clock: systemClock, redact: redactor.mask });
      return isClientAccepted(site, client);
    },
    app: (key, baseUrl = environment['GITHUB_API_URL'] || GITHUB_API_URL) =>
      githubApp(key, githubSend({ baseUrl, clock: systemClock, redact: redactor.mask })),
    slackTeam: (botToken) =>
      slackChat({
        baseUrl: environment['SLACK_API_URL'] || SLACK_API_URL,
        botToken,
        clock: systemClock,
        redact: redactor.mask,
      }).team(),
    close: () => {
      for (const client of Object.values(clients)) client.destroy();
    },
  };
}

export function toCfnStack(cfnStack: Stack): Required<CfnStack> {
  const outputs = stackOutputs(cfnStack);
  const parameters = (cfnStack.Parameters ?? []).map((entry) => [
    String(entry.ParameterKey),
    String(entry.ParameterValue),
  ]);
  // lockkeeper/cdk reports its props as outputs, in place of these parameters.
  const props = definedFields({
    Repositories: outputs['AllowedRepositories'],
    [memoryCapName]: outputs[memoryCapName],
  });
  return {
    status: String(cfnStack.StackStatus),
    description: cfnStack.Description ?? '',
    outputs,
    parameters: { ...Object.fromEntries(parameters), ...props },
  };
}

async function missingSources(
  { builds, s3 }: { builds: CodeBuildClient; s3: S3Client },
  names: readonly string[],
): Promise<string[]> {
  const { projects = [] } = await builds.send(new BatchGetProjectsCommand({ names: [...names] }));
  const missing: string[] = [];
  for (const location of new Set(projects.flatMap(({ source }) => (source?.type === 'S3' && source.location) || []))) {
    const [Bucket, ...key] = location.split('/');
    await s3.send(new HeadObjectCommand({ Bucket, Key: key.join('/') })).catch((error: unknown) => {
      if (statusOf(error) !== 404) throw error;
      missing.push(`s3://${location}`);
    });
  }
  return missing;
}

async function scheduleState(client: SchedulerClient, Name: string): Promise<string | undefined> {
  try {
    return (await client.send(new GetScheduleCommand({ Name }))).State;
  } catch (error) {
    if (error instanceof Error && error.name === 'ResourceNotFoundException') return undefined;
    throw error;
  }
}

async function secret(client: SecretsManagerClient, redactor: Redactor, id: string): ReturnType<Probes['secret']> {
  const read = await secretText(client, id);
  if (read.found) redactor.register(read.value, id);
  return read;
}

async function depth(client: SQSClient, QueueUrl: string): ReturnType<Probes['depth']> {
  const names = ['ApproximateNumberOfMessages', 'ApproximateNumberOfMessagesNotVisible'] as const;
  const { Attributes = {} } = await client.send(
    new GetQueueAttributesCommand({ QueueUrl, AttributeNames: [...names] }),
  );
  return { visible: Number(Attributes[names[0]] ?? 0), inFlight: Number(Attributes[names[1]] ?? 0) };
}

async function mappingState(
  { lambda, sqs }: { lambda: LambdaClient; sqs: SQSClient },
  QueueUrl: string,
): Promise<string | undefined> {
  const { Attributes: { QueueArn } = {} } = await sqs.send(
    new GetQueueAttributesCommand({ QueueUrl, AttributeNames: ['QueueArn'] }),
  );
  if (QueueArn === undefined) return undefined;
  const { EventSourceMappings: [mapping] = [] } = await lambda.send(
    new ListEventSourceMappingsCommand({ EventSourceArn: QueueArn }),
  );
  return mapping?.State;
}

async function subscriptions(client: SNSClient, TopicArn: string): Promise<number> {
  const { Attributes = {} } = await client.send(new GetTopicAttributesCommand({ TopicArn }));
  return Number(Attributes['SubscriptionsConfirmed'] ?? 0);
}

async function iamDetails(client: IAMClient): ReturnType<Probes['iamDetails']> {
  return allPages(
    paginateGetAccountAuthorizationDetails({ client }, { Filter: ['User', 'Group', 'Role', 'LocalManagedPolicy'] }),
  );
}

function ping(url: string): Promise<number> {
  const headers = { 'content-type': 'application/json', 'x-github-event': 'ping' };
  return statusAt(url, { method: 'POST', headers, body: '{}' });
}

async function statusAt(url: string, request: RequestInit = {}): Promise<number> {
  const response = await fetch(url, { ...request, signal: AbortSignal.timeout(PING_TIMEOUT_MS) });
  await response.arrayBuffer();
  return response.status;
}
