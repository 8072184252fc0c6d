import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CfnOutput, Stack } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import { codeHash } from '../../shared/platform/aws/code-hash.ts';
import { LockkeeperAlarms } from './alarms.ts';
import { LockkeeperApi } from './api.ts';
import { LockkeeperApprovalFlow } from './approval-flow.ts';
import { LockkeeperBucket } from './bucket.ts';
import { LockkeeperBus } from './bus.ts';
import { LockkeeperConsole } from './console.ts';
import { bundlesOf, type CodeSource } from './entry-function.ts';
import { type FunctionsProps, LockkeeperFunctions } from './functions.ts';
import { memoryOf } from './memory.ts';
import { LockkeeperQueues } from './queues.ts';
import { LockkeeperSchedule } from './schedule.ts';
import { LockkeeperSecrets } from './secrets.ts';
import { defaultSecretsPrefix, type MemorySize } from './settings.ts';
import { LockkeeperTable } from './table.ts';
import { checkTiming, type Timing } from './timing.ts';
import { LockkeeperToolProjects, type SeparateJobs } from './tool-projects.ts';

export interface InstallationProps {
  readonly timing: Timing;
  readonly code: CodeSource;
  /** The allow-list, comma-separated. */
  readonly repositories: string;
  /** Prefix of secret names; defaults to `lockkeeper`. Must be unique per installation in an account. */
  readonly secretsPrefix?: string;
  /** Defaults to the API of github.com. */
  readonly githubApiUrl?: string;
  readonly separateJobs?: readonly SeparateJobs[];
  /** Adds the web console. */
  readonly console?: boolean;
  /** Replaces the parameter that limits each function's memory. */
  readonly maxFunctionMemory?: MemorySize;
}

interface Installation extends Pick<FunctionsProps, 'table' | 'bucket' | 'bus' | 'tools'> {
  readonly functions: LockkeeperFunctions;
  readonly alarms: LockkeeperAlarms;
  readonly consoleUrl: string | undefined;
}

const { version } = JSON.parse(readFileSync(join(import.meta.dirname, '../../package.json'), 'utf8')) as {
  version: string;
};

/**
 * Adds an installation's resources to `scope` and its outputs to the CloudFormation stack. @throws Error if the timing
 * settings are inconsistent (P1, P3).
 */
export function addInstallation(scope: Construct, props: InstallationProps): Installation {
  const { timing, code, repositories, githubApiUrl, secretsPrefix = defaultSecretsPrefix } = props;
  checkTiming(timing);
  const table = new LockkeeperTable(scope, 'State');
  const bucket = new LockkeeperBucket(scope, 'Objects');
  const queues = new LockkeeperQueues(scope, 'Queues', timing);
  const bus = new LockkeeperBus(scope, 'Events');
  const approvals = new LockkeeperApprovalFlow(scope, 'Approvals', queues.control);
  const secrets = new LockkeeperSecrets(scope, 'Secrets', secretsPrefix);
  const tools = new LockkeeperToolProjects(scope, 'Tools', {
    bucket,
    control: queues.control,
    code,
    separateJobs: props.separateJobs,
  });
  const parts = { table, bucket, queues, bus, approvals, tools, secrets };
  const memory = memoryOf(Stack.of(scope), props.maxFunctionMemory);
  const functions = new LockkeeperFunctions(scope, 'Functions', {
    ...parts,
    secretsPrefix,
    repositories,
    timing,
    code,
    memory,
  });
  const schedule = new LockkeeperSchedule(scope, 'Every15Minutes', functions.schedule);
  const api = new LockkeeperApi(scope, 'Api', functions);
  const web = props.console
    ? new LockkeeperConsole(scope, 'Console', { ...parts, secretsPrefix, repositories, code, memory })
    : undefined;
  if (web) functions.controller.addEnvironment('CONSOLE_URL', web.url);
  if (githubApiUrl)
    for (const caller of [functions.controller, functions.cliApi, web?.function])
      caller?.addEnvironment('GITHUB_API_URL', githubApiUrl);
  const alarms = new LockkeeperAlarms(scope, 'Alarms', {
    queues,
    timing,
    controller: functions.controller,
    worker: functions.worker,
    ...functions.logs,
  });
  addOutputs(Stack.of(scope), {
    Version: version,
    CodeHash: (code === 'none' ? undefined : codeHash(bundlesOf(code))) ?? 'none',
    WebhookUrl: api.urls.webhook,
    SlackInteractionsUrl: api.urls.slack,
    CliApiUrl: api.urls.cli,
    ApiId: api.apiId,
    // Tells the `state copy` command that the functions obey its marks.
    MoveMarkFormat: '1',
    TableName: table.table.tableName,
    BucketName: bucket.bucket.bucketName,
    EventBusName: bus.bus.eventBusName,
    StateMachineArn: approvals.arn,
    ControlQueueUrl: queues.control.queueUrl,
    LinesQueueUrl: queues.lines.queueUrl,
    ControlDeadLetterQueueUrl: queues.controlDead.queueUrl,
    LinesDeadLetterQueueUrl: queues.linesDead.queueUrl,
    ScheduleName: schedule.name,
    ToolPlanProjectName: tools.plan.ref,
    ToolApplyProjectName: tools.apply.ref,
    LineWorkerRoleArn: functions.lineWorkerRoleArn,
    RunControllerRoleArn: functions.runControllerRoleArn,
    AlarmTopicArn: alarms.topic.topicArn,
    WebhookSecretName: `${secretsPrefix}/github-webhook`,
    GithubAppSecretName: `${secretsPrefix}/github-app`,
    SlackSecretName: `${secretsPrefix}/slack`,
    ...(githubApiUrl ? { GithubApiUrl: githubApiUrl } : {}),
    ...(web ? { ConsoleUrl: web.url } : {}),
  });
  return { ...parts, functions, alarms, consoleUrl: web?.url };
}

function addOutputs(stack: Stack, values: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(values)) new CfnOutput(stack, name, { value });
}
