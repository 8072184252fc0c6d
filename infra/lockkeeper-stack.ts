import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CfnOutput, CfnParameter, Stack, type StackProps } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import { codeHash } from '../shared/platform/aws/code-hash.ts';
import { LockkeeperAlarms } from './constructs/alarms.ts';
import { LockkeeperApi } from './constructs/api.ts';
import { LockkeeperApprovalFlow } from './constructs/approval-flow.ts';
import { LockkeeperBucket } from './constructs/bucket.ts';
import { LockkeeperBus } from './constructs/bus.ts';
import { bundles, type CodeSource } from './constructs/entry-function.ts';
import { LockkeeperFunctions } from './constructs/functions.ts';
import { LockkeeperQueues } from './constructs/queues.ts';
import { LockkeeperSchedule } from './constructs/schedule.ts';
import { LockkeeperSecrets } from './constructs/secrets.ts';
import { LockkeeperTable } from './constructs/table.ts';
import { awsTiming, checkTiming, type Timing } from './constructs/timing.ts';
import { LockkeeperToolProjects } from './constructs/tool-projects.ts';

export interface LockkeeperStackProps extends StackProps {
  readonly timing: Timing;
  readonly code: CodeSource;
  /** Default for the `Repositories` allow-list parameter. If omitted, no repository is allowed. */
  readonly repositories?: string;
  /** Prefix of secret names; defaults to `lockkeeper`. Must be unique per installation in an account. */
  readonly secretsPrefix?: string;
}

/** The CloudFormation stack of one installation. @throws Error if the timing settings are inconsistent (P1, P3). */
export class LockkeeperStack extends Stack {
  constructor(scope: Construct, id: string, props: LockkeeperStackProps) {
    super(scope, id, props);
    const { timing, code, secretsPrefix = 'lockkeeper' } = props;
    checkTiming(timing);
    const repositories = allowList(this, props.repositories ?? '');
    const table = new LockkeeperTable(this, 'State');
    const bucket = new LockkeeperBucket(this, 'Objects');
    const queues = new LockkeeperQueues(this, 'Queues', timing);
    const bus = new LockkeeperBus(this, 'Events');
    const approvals = new LockkeeperApprovalFlow(this, 'Approvals', queues.control);
    const secrets = new LockkeeperSecrets(this, 'Secrets', secretsPrefix);
    const tools = new LockkeeperToolProjects(this, 'Tools', { bucket, control: queues.control, code });
    const parts = { table, bucket, queues, bus, approvals, tools, secrets };
    const functions = new LockkeeperFunctions(this, 'Functions', { ...parts, secretsPrefix, repositories, timing, code });
    const schedule = new LockkeeperSchedule(this, 'Every15Minutes', functions.schedule);
    const api = new LockkeeperApi(this, 'Api', functions);
    const alarms = new LockkeeperAlarms(this, 'Alarms', { queues, timing, controller: functions.controller, worker: functions.worker, ...functions.logs });
    outputs(this, {
      Version: version,
      CodeHash: (code === 'bundle' ? codeHash(bundles) : undefined) ?? 'none',
      WebhookUrl: api.urls.webhook,
      SlackInteractionsUrl: api.urls.slack,
      CliApiUrl: api.urls.cli,
      ApiId: api.apiId,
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
      AlarmTopicArn: alarms.topic.topicArn,
      WebhookSecretName: `${secretsPrefix}/github-webhook`,
      GithubAppSecretName: `${secretsPrefix}/github-app`,
      SlackSecretName: `${secretsPrefix}/slack`,
    });
  }
}

const { version } = JSON.parse(readFileSync(join(import.meta.dirname, '..', 'package.json'), 'utf8')) as { version: string };

/** Webhooks from unlisted repositories are rejected, so an empty list allows none. */
function allowList(stack: Stack, byDefault: string): string {
  const entry = '([\\w.-]+/([\\w.-]+|\\*)|\\d+|\\*)';
  const parameter = new CfnParameter(stack, 'Repositories', {
    type: 'String',
    default: byDefault,
    description: 'Comma-separated repositories that may use this installation: owner/name, owner/*, a numeric id, or * for all. Empty allows none.',
    allowedPattern: `^$|^${entry}(\\s*,\\s*${entry})*$`,
    constraintDescription: 'owner/name, owner/*, a numeric id or *, comma-separated',
  });
  return parameter.valueAsString;
}

function outputs(stack: Stack, values: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(values)) new CfnOutput(stack, name, { value });
}

/** Options set with `-c name=value`. CDK does not save them, so pass them to every deploy and destroy. */
export interface DeployOptions {
  /** CloudFormation stack name. */
  readonly stack: string;
  readonly secretsPrefix: string;
}

/** @throws Error for a name that CloudFormation or Secrets Manager would reject. */
export function readDeployOptions(scope: Construct): DeployOptions {
  const choice = (name: keyof DeployOptions, byDefault: string, pattern: RegExp): string => {
    const value: unknown = scope.node.tryGetContext(name) ?? byDefault;
    if (typeof value !== 'string' || !pattern.test(value))
      throw new Error(`Invalid option -c ${name}=${String(value)}: the value must match ${pattern.source}`);
    return value;
  };
  return {
    stack: choice('stack', 'Lockkeeper', /^[A-Za-z][A-Za-z0-9-]{0,63}$/),
    secretsPrefix: choice('secretsPrefix', 'lockkeeper', /^[A-Za-z0-9_-]{1,64}$/),
  };
}

/** Creates the production CloudFormation stack, with function code from `dist/functions`. */
export function deployableStack(scope: Construct): LockkeeperStack {
  const { stack, secretsPrefix } = readDeployOptions(scope);
  return new LockkeeperStack(scope, stack, { timing: awsTiming, code: 'bundle', secretsPrefix, description: 'Lockkeeper: release control plane' });
}
