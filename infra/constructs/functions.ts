import { Aws } from 'aws-cdk-lib';
import { EventSourceMapping, type Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { ILogGroup } from 'aws-cdk-lib/aws-logs';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import type { LockkeeperApprovalFlow } from './approval-flow.ts';
import type { LockkeeperBucket } from './bucket.ts';
import type { LockkeeperBus } from './bus.ts';
import { concurrencyOf } from './concurrency.ts';
import { type CodeSource, EntryFunction } from './entry-function.ts';
import {
  assumeStackRoles,
  completeTasks,
  consume,
  publishEvents,
  putClicks,
  putRunItems,
  queryIndex,
  readApprovalRequests,
  readCheckWatches,
  readParameters,
  readRepositoryNames,
  readSecrets,
  readStoredPolicies,
  readVersions,
  recordCliRequests,
  runPolicyJobs,
  runTools,
  send,
  startExecutions,
  stopTools,
  useItems,
  useObjects,
  useToolObjects,
} from './grants.ts';
import type { FitMemory } from './memory.ts';
import {
  acknowledgeControllerWildcards,
  acknowledgeStoredPolicies,
  acknowledgeWorkerWildcards,
} from './nag-suppressions.ts';
import type { LockkeeperQueues } from './queues.ts';
import type { LockkeeperSecrets } from './secrets.ts';
import type { LockkeeperTable } from './table.ts';
import { controlTimeoutOf, type Timing } from './timing.ts';
import type { LockkeeperToolProjects } from './tool-projects.ts';

/** GitHub gives up on a delivery after ten seconds. */
const WEBHOOK_TIMEOUT_SECONDS = 10;
/** Slack shows an error after three seconds, but an interaction recorded later is still processed. */
const INTERACTION_TIMEOUT_SECONDS = 6;
/** API Gateway gives up after 30 seconds. */
const CLI_API_TIMEOUT_SECONDS = 25;
const SCHEDULE_TIMEOUT_SECONDS = 60;

export interface FunctionsProps {
  readonly table: LockkeeperTable;
  readonly bucket: LockkeeperBucket;
  readonly queues: LockkeeperQueues;
  readonly bus: LockkeeperBus;
  readonly approvals: LockkeeperApprovalFlow;
  readonly tools: LockkeeperToolProjects;
  readonly secrets: LockkeeperSecrets;
  readonly secretsPrefix: string;
  /** The allow-list, comma-separated. */
  readonly repositories: string;
  readonly timing: Timing;
  readonly code: CodeSource;
  readonly memory: FitMemory;
}

/** The Lambda functions, with their environment variables, permissions and event sources. */
export class LockkeeperFunctions extends Construct {
  readonly webhook: LambdaFunction;
  readonly interaction: LambdaFunction;
  readonly cliApi: LambdaFunction;
  readonly schedule: LambdaFunction;
  readonly controller: LambdaFunction;
  readonly worker: LambdaFunction;
  /** The principal that stack roles must trust. */
  readonly lineWorkerRoleArn: string;
  readonly runControllerRoleArn: string;
  /** Log groups that the alarms' metric filters read. */
  readonly logs: {
    readonly controllerLog: ILogGroup;
    readonly scheduleLog: ILogGroup;
    readonly interactionLog: ILogGroup;
  };

  constructor(scope: Construct, id: string, props: FunctionsProps) {
    super(scope, id);
    this.webhook = webhook(this, props).function;
    const clicks = interaction(this, props);
    this.interaction = clicks.function;
    this.cliApi = cliApi(this, props).function;
    const scheduled = schedule(this, props);
    this.schedule = scheduled.function;
    const { queues } = props;
    const concurrency = concurrencyOf(this);
    const control = controller(this, props);
    this.logs = { controllerLog: control.logGroup, scheduleLog: scheduled.logGroup, interactionLog: clicks.logGroup };
    consumeQueue('Control', queues.control, control, concurrency.control);
    const lines = worker(this, props);
    this.controller = control.function;
    this.worker = lines.function;
    this.lineWorkerRoleArn = lines.role.roleArn;
    this.runControllerRoleArn = control.role.roleArn;
    consumeQueue('Lines', queues.lines, lines, concurrency.lines);
    const dead = deadLetter(this, props);
    consumeQueue('ControlDead', queues.controlDead, dead, concurrency.dead);
    consumeQueue('LinesDead', queues.linesDead, dead, concurrency.dead);
  }
}

function webhook(scope: Construct, { table, queues, secrets, repositories, code }: FunctionsProps): EntryFunction {
  return new EntryFunction(scope, 'GithubWebhook', {
    entry: 'github-webhook',
    description: 'Verifies, records and queues GitHub webhooks',
    timeoutSeconds: WEBHOOK_TIMEOUT_SECONDS,
    memoryMiB: 512,
    environment: {
      TABLE_NAME: table.table.tableName,
      CONTROL_QUEUE_URL: queues.control.queueUrl,
      WEBHOOK_SECRET_ID: secrets.webhook.ref,
      REPOSITORIES: repositories,
    },
    permissions: [
      putRunItems(table.table),
      readRepositoryNames(table.table),
      readCheckWatches(table.table),
      send(queues.control),
      readSecrets(secrets.webhook),
    ],
    code,
  });
}

/** Must respond within three seconds, usually from a cold start. More memory gives the function more CPU. */
function interaction(scope: Construct, { table, queues, secrets, code, memory }: FunctionsProps): EntryFunction {
  return new EntryFunction(scope, 'SlackInteraction', {
    entry: 'slack-interaction',
    description: 'Verifies, records and queues Slack interactions',
    timeoutSeconds: INTERACTION_TIMEOUT_SECONDS,
    memoryMiB: memory(1024),
    environment: {
      TABLE_NAME: table.table.tableName,
      CONTROL_QUEUE_URL: queues.control.queueUrl,
      SLACK_SECRET_ID: secrets.slack.ref,
    },
    permissions: [putClicks(table.table), send(queues.control), readSecrets(secrets.slack)],
    code,
  });
}

function cliApi(scope: Construct, { table, bucket, queues, secrets, code, memory }: FunctionsProps): EntryFunction {
  const entry = new EntryFunction(scope, 'CliApi', {
    entry: 'cli-api',
    description: 'Records commands and decisions under the IAM caller that API Gateway verified',
    timeoutSeconds: CLI_API_TIMEOUT_SECONDS,
    memoryMiB: memory(1024),
    environment: {
      TABLE_NAME: table.table.tableName,
      BUCKET_NAME: bucket.bucket.bucketName,
      CONTROL_QUEUE_URL: queues.control.queueUrl,
      GITHUB_APP_SECRET_ID: secrets.githubApp.ref,
    },
    permissions: [
      ...recordCliRequests(table.table),
      readStoredPolicies(bucket.bucket),
      send(queues.control),
      readSecrets(secrets.githubApp),
    ],
    code,
  });
  acknowledgeStoredPolicies(entry.role, bucket);
  return entry;
}

function schedule(scope: Construct, { table, queues, timing, code }: FunctionsProps): EntryFunction {
  return new EntryFunction(scope, 'Schedule', {
    entry: 'schedule',
    description: 'Finds and queues work that is due',
    timeoutSeconds: SCHEDULE_TIMEOUT_SECONDS,
    memoryMiB: 512,
    environment: {
      TABLE_NAME: table.table.tableName,
      CONTROL_QUEUE_URL: queues.control.queueUrl,
      CLOCK_SKEW_SECONDS: String(timing.skewSeconds),
      FUNCTION_TIMEOUT_SECONDS: String(SCHEDULE_TIMEOUT_SECONDS),
    },
    permissions: [queryIndex(table.table, 'due'), readApprovalRequests(table.table), send(queues.control)],
    code,
  });
}

function controller(scope: Construct, props: FunctionsProps): EntryFunction {
  const { table, bucket, queues, bus, approvals, tools, secrets, secretsPrefix, repositories, timing, code } = props;
  const entry = new EntryFunction(scope, 'RunController', {
    entry: 'run-controller',
    recursive: true,
    description: 'Executes one control step of a run',
    timeoutSeconds: controlTimeoutOf(timing),
    // A repository is unpacked twice, to store it and for `when_changed`. At the size limit that peaks at about 1,200 MB.
    memoryMiB: props.memory(2048),
    environment: {
      ...jobVariables(props, controlTimeoutOf(timing)),
      ...toolVariables(props),
      STACK_NAME: Aws.STACK_NAME,
      EVENT_BUS_NAME: bus.bus.eventBusName,
      STATE_MACHINE_ARN: approvals.arn,
      LINE_TIMEOUT_SECONDS: String(timing.lineTimeoutSeconds),
      GITHUB_APP_SECRET_ID: secrets.githubApp.ref,
      SLACK_SECRET_ID: secrets.slack.ref,
      FINGERPRINT_KEY_SECRET_ID: secrets.fingerprintKey.ref,
      SEALING_KEY_SECRET_ID: secrets.sealingKey.ref,
      SECRETS_PREFIX: secretsPrefix,
      SECRETS_SOURCE: 'secrets-manager',
      REPOSITORIES: repositories,
    },
    permissions: [
      useItems(table.table),
      queryIndex(table.table, 'repo'),
      ...useObjects(bucket.bucket),
      ...readVersions(bucket.bucket),
      consume(queues.control),
      send(queues.control, queues.lines),
      readSecrets(secrets.githubApp, secrets.slack, secrets.fingerprintKey, secrets.sealingKey, secrets.ofPlans),
      readParameters(secrets.parametersOfPlans),
      publishEvents(bus.bus),
      startExecutions(approvals.arn),
      completeTasks(approvals.arn),
      stopTools(tools),
      runPolicyJobs(tools),
      // As the plan role, it checks whether an interrupted create in AWS succeeded.
      assumeStackRoles(),
    ],
    code,
  });
  acknowledgeControllerWildcards(entry.role, bucket, secretsPrefix);
  return entry;
}

function worker(scope: Construct, props: FunctionsProps): EntryFunction {
  const { table, bucket, queues, secrets, tools, timing, code, memory } = props;
  const entry = new EntryFunction(scope, 'LineWorker', {
    entry: 'line-worker',
    recursive: true,
    description: 'Executes one line of a run',
    timeoutSeconds: timing.lineTimeoutSeconds,
    // The result of a stack's job is decrypted and validated whole. With 20,000 changes that takes 400 to 700 MB.
    memoryMiB: memory(1024),
    environment: {
      ...jobVariables(props, timing.lineTimeoutSeconds),
      ...toolVariables(props),
      ...tools.separateVariables,
      LINE_TIMEOUT_SECONDS: String(timing.lineTimeoutSeconds),
      FINGERPRINT_KEY_SECRET_ID: secrets.fingerprintKey.ref,
      SEALING_KEY_SECRET_ID: secrets.sealingKey.ref,
    },
    permissions: [
      useItems(table.table),
      queryIndex(table.table, 'repo'),
      consume(queues.lines),
      send(queues.control, queues.lines),
      readSecrets(secrets.fingerprintKey, secrets.sealingKey),
      ...useToolObjects(bucket.bucket),
      runTools(tools),
      assumeStackRoles(),
    ],
    code,
  });
  acknowledgeWorkerWildcards(entry.role, bucket);
  return entry;
}

function deadLetter(scope: Construct, props: FunctionsProps): EntryFunction {
  const { table, queues, timing, code } = props;
  return new EntryFunction(scope, 'DeadLetter', {
    entry: 'dead-letter',
    recursive: true,
    description: 'Fails the line or run of a dead-lettered message',
    timeoutSeconds: controlTimeoutOf(timing),
    memoryMiB: 512,
    environment: jobVariables(props, controlTimeoutOf(timing)),
    permissions: [
      useItems(table.table),
      consume(queues.controlDead, queues.linesDead),
      send(queues.control, queues.lines),
    ],
    code,
  });
}

const toolVariables = ({ bucket, tools }: FunctionsProps): Record<string, string> => ({
  BUCKET_NAME: bucket.bucket.bucketName,
  TOOL_PLAN_PROJECT: tools.plan.ref,
  TOOL_APPLY_PROJECT: tools.apply.ref,
});

/** Variables for every queue consumer: the table, the queues, and claim and lease timing (P1, P3). */
const jobVariables = ({ table, queues, timing }: FunctionsProps, timeoutSeconds: number): Record<string, string> => ({
  TABLE_NAME: table.table.tableName,
  CONTROL_QUEUE_URL: queues.control.queueUrl,
  LINES_QUEUE_URL: queues.lines.queueUrl,
  LEASE_TTL_SECONDS: String(timing.leaseTtlSeconds),
  CLOCK_SKEW_SECONDS: String(timing.skewSeconds),
  FUNCTION_TIMEOUT_SECONDS: String(timeoutSeconds),
});

/**
 * Delivers one message per invocation. A claim assumes the full function timeout, which a second message in a batch would not have, and a
 * timeout would fail the whole batch.
 */
function consumeQueue(id: string, queue: IQueue, reader: EntryFunction, maxConcurrency: number): void {
  new EventSourceMapping(reader, `From${id}`, {
    target: reader.function,
    eventSourceArn: queue.queueArn,
    batchSize: 1,
    reportBatchItemFailures: true,
    maxConcurrency,
  });
}
