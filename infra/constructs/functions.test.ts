import { describe, expect, it } from 'vitest';
import { sourceLimitsFor } from '../../shared/iac/checkout/source-size.ts';
import {
  actionsOf,
  arnOf,
  functionOf,
  functionsOf,
  idOf,
  ofType,
  rightsOf,
  variablesOf,
} from '../../test/support/template/reading.ts';
import { entries } from '../bundle.ts';
import { synthesizeTemplate } from '../template.ts';
import { memorySizes } from './settings.ts';
import { awsTiming } from './timing.ts';

const template = synthesizeTemplate({ timing: awsTiming });
const items = ['dynamodb:DeleteItem', 'dynamodb:GetItem', 'dynamodb:PutItem', 'dynamodb:Query', 'dynamodb:UpdateItem'];
const queues = [
  'sqs:ChangeMessageVisibility',
  'sqs:DeleteMessage',
  'sqs:GetQueueAttributes',
  'sqs:ReceiveMessage',
  'sqs:SendMessage',
];
const table = idOf(template, 'AWS::DynamoDB::Table', 'StateTable');
const secret = (name: string): unknown => ({ Ref: idOf(template, 'AWS::SecretsManager::Secret', `Secrets${name}`) });

describe('the functions', () => {
  it('are one for each entry point', () => {
    expect(functionsOf(template).map(({ entry }) => entry)).toEqual([...entries]);
  });

  it('run on Node.js 26 on ARM64, with no concurrency reserved', () => {
    for (const { properties } of functionsOf(template)) {
      expect(properties).toMatchObject({ Runtime: 'nodejs26.x', Architectures: ['arm64'], Handler: 'index.handler' });
      expect(properties).not.toHaveProperty('ReservedConcurrentExecutions');
    }
  });

  it.each(memorySizes)(
    'give a controller of %i MB room for the largest repository, unpacked twice, and its packed copies',
    (size) => {
      const { packed, unpacked } = sourceLimitsFor(size);
      expect(size * 2 ** 20).toBeGreaterThan(2 * unpacked + 6 * packed);
    },
  );

  it('each have a log group with 90-day retention', () => {
    const groups = functionsOf(template).map(({ properties }) => properties.LoggingConfig.LogGroup.Ref);
    expect(new Set(groups).size).toBe(entries.length);
    for (const group of groups)
      expect(template.Resources[group]).toMatchObject({
        Type: 'AWS::Logs::LogGroup',
        Properties: { RetentionInDays: 90 },
      });
  });

  it('are given the variables they read and no others', () => {
    const job = [
      'CLOCK_SKEW_SECONDS',
      'CONTROL_QUEUE_URL',
      'FUNCTION_TIMEOUT_SECONDS',
      'LEASE_TTL_SECONDS',
      'LINES_QUEUE_URL',
      'NODE_OPTIONS',
      'TABLE_NAME',
    ];
    const tools = ['BUCKET_NAME', 'TOOL_APPLY_PROJECT', 'TOOL_PLAN_PROJECT'];
    const line = [...job, ...tools, 'FINGERPRINT_KEY_SECRET_ID', 'LINE_TIMEOUT_SECONDS', 'SEALING_KEY_SECRET_ID'];
    const run = [
      ...line,
      'EVENT_BUS_NAME',
      'GITHUB_APP_SECRET_ID',
      'REPOSITORIES',
      'SECRETS_PREFIX',
      'SECRETS_SOURCE',
      'SLACK_SECRET_ID',
      'STACK_NAME',
      'STATE_MACHINE_ARN',
    ];
    expect(variablesOf(template, 'github-webhook')).toEqual([
      'CONTROL_QUEUE_URL',
      'NODE_OPTIONS',
      'REPOSITORIES',
      'TABLE_NAME',
      'WEBHOOK_SECRET_ID',
    ]);
    expect(variablesOf(template, 'slack-interaction')).toEqual([
      'CONTROL_QUEUE_URL',
      'NODE_OPTIONS',
      'SLACK_SECRET_ID',
      'TABLE_NAME',
    ]);
    expect(variablesOf(template, 'schedule')).toEqual([
      'CLOCK_SKEW_SECONDS',
      'CONTROL_QUEUE_URL',
      'FUNCTION_TIMEOUT_SECONDS',
      'NODE_OPTIONS',
      'TABLE_NAME',
    ]);
    expect(variablesOf(template, 'dead-letter')).toEqual(job);
    expect(variablesOf(template, 'line-worker')).toEqual(line.sort());
    expect(variablesOf(template, 'run-controller')).toEqual(run.sort());
  });

  it('know their own time-out, by which a claim is bounded (P1)', () => {
    for (const entry of ['run-controller', 'line-worker', 'dead-letter', 'schedule']) {
      const { Timeout, Environment } = functionOf(template, entry).properties;
      expect(Environment.Variables['FUNCTION_TIMEOUT_SECONDS']).toBe(String(Timeout));
    }
  });
});

describe('function permissions', () => {
  it('webhook: put run items, read repository names and check watches, send control messages, read the webhook secret [SEC-103]', () => {
    const condition = { 'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': ['RUN#*'] } };
    expect(rightsOf(template, 'github-webhook')).toEqual([
      { Effect: 'Allow', Action: 'dynamodb:PutItem', Resource: arnOf(table), Condition: condition },
      {
        Effect: 'Allow',
        Action: 'dynamodb:GetItem',
        Resource: arnOf(table),
        Condition: { 'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': ['NAMES#*'] } },
      },
      {
        Effect: 'Allow',
        Action: 'dynamodb:GetItem',
        Resource: arnOf(table),
        Condition: { 'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': ['WATCH#*'] } },
      },
      {
        Effect: 'Allow',
        Action: 'sqs:SendMessage',
        Resource: arnOf(idOf(template, 'AWS::SQS::Queue', 'QueuesControl')),
      },
      { Effect: 'Allow', Action: 'secretsmanager:GetSecretValue', Resource: secret('Webhook') },
    ]);
  });

  it('Slack interactions: store clicks, send control messages, read the Slack secret [SEC-104]', () => {
    const condition = { 'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': ['DELIVERY#slack#*'] } };
    expect(rightsOf(template, 'slack-interaction')).toEqual([
      { Effect: 'Allow', Action: 'dynamodb:PutItem', Resource: arnOf(table), Condition: condition },
      {
        Effect: 'Allow',
        Action: 'sqs:SendMessage',
        Resource: arnOf(idOf(template, 'AWS::SQS::Queue', 'QueuesControl')),
      },
      { Effect: 'Allow', Action: 'secretsmanager:GetSecretValue', Resource: secret('Slack') },
    ]);
  });

  it('CLI API: commands, decisions, run items, stored policies, the control queue and the GitHub App secret [SEC-105]', () => {
    const rights = rightsOf(template, 'cli-api');
    const only = (...keys: string[]) => ({ 'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': keys } });
    expect(rights).toMatchObject([
      { Action: ['dynamodb:GetItem', 'dynamodb:PutItem'], Condition: only('COMMAND#*', 'PLAN#*', 'RUN#*') },
      { Action: 'dynamodb:UpdateItem', Condition: only('PLAN#*') },
      { Action: 'dynamodb:Query', Condition: only('RUN#*') },
      { Action: 's3:GetObject', Resource: { 'Fn::Join': ['', [expect.anything(), '/runs/*/seen-*']] } },
      { Action: 'sqs:SendMessage' },
      { Action: 'secretsmanager:GetSecretValue', Resource: secret('GithubApp') },
    ]);
  });

  it('schedule: query and queue due work, read approval requests', () => {
    expect(rightsOf(template, 'schedule')).toEqual([
      { Effect: 'Allow', Action: 'dynamodb:Query', Resource: { 'Fn::Join': ['', [arnOf(table), '/index/due']] } },
      {
        Effect: 'Allow',
        Action: 'dynamodb:GetItem',
        Resource: arnOf(table),
        Condition: { 'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': ['PLAN#*'] } },
      },
      {
        Effect: 'Allow',
        Action: 'sqs:SendMessage',
        Resource: arnOf(idOf(template, 'AWS::SQS::Queue', 'QueuesControl')),
      },
    ]);
  });

  it('line worker: items, queues, both keys, tool jobs and their objects, and stack roles [SEC-106]', () => {
    const builds = ['codebuild:BatchGetBuilds', 'codebuild:StartBuild', 'codebuild:StopBuild'];
    const objects = ['s3:GetObject', 's3:ListBucket', 's3:PutObject'];
    expect(actionsOf(template, 'line-worker')).toEqual([
      ...builds,
      ...items,
      ...objects,
      'secretsmanager:GetSecretValue',
      ...queues,
      'sts:AssumeRole',
    ]);
    const roles = rightsOf(template, 'line-worker').find(({ Action }) => Action === 'sts:AssumeRole');
    expect(JSON.stringify(roles?.Resource)).toContain(':iam::*:role/lockkeeper-stack-*');
    const secrets = rightsOf(template, 'line-worker').find(({ Action }) => Action === 'secretsmanager:GetSecretValue');
    expect(secrets?.Resource).toEqual([secret('FingerprintKey'), secret('SealingKey')]);
  });

  it('dead-letter function: items and queues, but no secrets', () => {
    expect(actionsOf(template, 'dead-letter')).toEqual([...items, ...queues]);
  });

  it('controller: also objects, plan secrets and the event bus, but no object deletion', () => {
    const objects = ['s3:GetObject', 's3:GetObjectVersion', 's3:ListBucket', 's3:ListBucketVersions', 's3:PutObject'];
    const machine = ['states:SendTaskSuccess', 'states:StartExecution'];
    expect(actionsOf(template, 'run-controller')).toEqual([
      'codebuild:BatchGetBuilds',
      'codebuild:StartBuild',
      'codebuild:StopBuild',
      ...items,
      'events:PutEvents',
      ...objects,
      'secretsmanager:GetSecretValue',
      ...queues,
      'ssm:GetParameter',
      ...machine,
      'sts:AssumeRole',
    ]);
  });

  it('only the controller starts the state machine and completes its tokens [SEC-111]', () => {
    const [machine] = ofType(template, 'AWS::StepFunctions::StateMachine').map(([id]) => id);
    const rights = functionsOf(template).flatMap(({ entry }) =>
      rightsOf(template, String(entry)).map((right) => ({ entry, ...right })),
    );
    expect(rights.filter(({ Action }) => String(Action).startsWith('states:'))).toEqual([
      {
        entry: 'run-controller',
        Effect: 'Allow',
        Action: 'states:StartExecution',
        Resource: { 'Fn::GetAtt': [machine, 'Arn'] },
      },
      {
        entry: 'run-controller',
        Effect: 'Allow',
        Action: 'states:SendTaskSuccess',
        Resource: { 'Fn::GetAtt': [machine, 'Arn'] },
      },
    ]);
  });

  it('the controller cannot read the webhook secret [SEC-112]', () => {
    const pattern = /secret:(lockkeeper\/[^"]*)"/.exec(JSON.stringify(rightsOf(template, 'run-controller')))?.[1] ?? '';
    const reaches = (name: string): boolean => new RegExp(`^${pattern.replaceAll('*', '.*')}$`).test(name);
    expect(reaches('lockkeeper/preview/NEON_API_KEY-AbCdEf')).toBe(true);
    expect(reaches('lockkeeper/github-webhook-AbCdEf')).toBe(false);
  });

  it('are inline and have no wildcard actions', () => {
    const policies = ofType(template, 'AWS::IAM::Role').map(([, { Properties }]) =>
      JSON.stringify(Properties?.['Policies']),
    );
    for (const text of policies) expect(text).not.toMatch(/"[a-z0-9]+:[A-Za-z]*\*[A-Za-z]*"/);
    expect(ofType(template, 'AWS::IAM::Policy')).toEqual([]);
  });
});
