import { readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { App } from 'aws-cdk-lib';
import { describe, expect, it } from 'vitest';
import { ofType } from '../test/support/template/reading.ts';
import { awsTiming, shortTiming } from './constructs/timing.ts';
import { readDeployOptions } from './lockkeeper-stack.ts';
import { synthesizeTemplate } from './template.ts';

const template = synthesizeTemplate({ timing: awsTiming });

describe('the template', () => {
  it('is synthesized in process and leaves no files', () => {
    const litter = (): number =>
      readdirSync(tmpdir()).filter((name) => name.startsWith(`lockkeeper-template-${process.pid}-`)).length;
    synthesizeTemplate({ timing: shortTiming });
    expect(litter()).toBe(0);
  });

  it('is deterministic', () => {
    expect(synthesizeTemplate({ timing: awsTiming })).toEqual(template);
  });

  it('has parameters for the allow-list, empty by default, and for memory and concurrency', () => {
    expect(Object.entries(template.Parameters ?? {}).map(([name, { Default }]) => [name, Default])).toEqual([
      ['Repositories', ''],
      ['MaxFunctionMemory', 2048],
      ['ControlConcurrency', 10],
      ['LineConcurrency', 50],
    ]);
    expect(
      synthesizeTemplate({ timing: shortTiming, repositories: 'acme/shop' }).Parameters?.['Repositories']?.Default,
    ).toBe('acme/shop');
  });

  it('takes names, owners, ids and all for the allow-list, and nothing else', () => {
    const pattern = new RegExp(template.Parameters?.['Repositories']?.AllowedPattern ?? '(?!)');
    for (const good of ['', '*', 'acme/shop', 'acme/*', '123456', 'acme/shop, acme/web-2.0,77'])
      expect(good).toMatch(pattern);
    for (const bad of ['acme', 'acme/', 'acme/shop;acme/web', 'https://github.com/acme/shop', 'acme/shop,', ' '])
      expect(bad).not.toMatch(pattern);
  });

  it('supports several installations per account through -c options', () => {
    expect(readDeployOptions(new App({ analyticsReporting: false }))).toEqual({
      installation: 'Lockkeeper',
      secretsPrefix: 'lockkeeper',
      console: false,
    });
    const context = { stack: 'Lockkeeper-Staging', secretsPrefix: 'staging-lockkeeper', console: 'true' };
    expect(readDeployOptions(new App({ analyticsReporting: false, context }))).toEqual({
      installation: context.stack,
      secretsPrefix: context.secretsPrefix,
      console: true,
    });
    for (const wrong of [
      { stack: '1st' },
      { console: 'yes' },
      { stack: 'a/b' },
      { secretsPrefix: 'a/b' },
      { secretsPrefix: '' },
      { stack: 7 },
    ]) {
      expect(() => readDeployOptions(new App({ analyticsReporting: false, context: wrong }))).toThrow(
        `-c ${Object.keys(wrong)[0]}=`,
      );
    }
    const second = synthesizeTemplate({ timing: awsTiming, secretsPrefix: context.secretsPrefix });
    const fixed = (one: typeof template): unknown[] =>
      ofType(one, 'AWS::SecretsManager::Secret').map(([, { Properties }]) => Properties?.['Name']);
    expect(fixed(second).filter((name) => fixed(template).includes(name))).toEqual([]);
  });

  it('outputs the URLs and resource names that operators need', () => {
    const places = [
      'WebhookUrl',
      'SlackInteractionsUrl',
      'CliApiUrl',
      'ApiId',
      'MoveMarkFormat',
      'TableName',
      'BucketName',
      'EventBusName',
      'StateMachineArn',
      'ControlQueueUrl',
      'LinesQueueUrl',
      'ControlDeadLetterQueueUrl',
      'LinesDeadLetterQueueUrl',
      'ScheduleName',
      'ToolPlanProjectName',
      'ToolApplyProjectName',
      'LineWorkerRoleArn',
      'RunControllerRoleArn',
      'AlarmTopicArn',
    ];
    expect(Object.keys(template.Outputs ?? {})).toEqual([
      'Version',
      'CodeHash',
      ...places,
      'WebhookSecretName',
      'GithubAppSecretName',
      'SlackSecretName',
    ]);
  });

  it('rejects unsafe timing settings', () => {
    expect(() =>
      synthesizeTemplate({ timing: { lineTimeoutSeconds: 101, leaseTtlSeconds: 900, skewSeconds: 30 } }),
    ).toThrow('9 × the line timeout');
  });

  it('holds no secret value, and resolves none', () => {
    expect(JSON.stringify(template)).not.toMatch(/"SecretString"|\{\{resolve:/);
  });

  it('has two schedules and grants no permission to create more', () => {
    const schedules = ofType(template, 'AWS::Scheduler::Schedule').map(([, { Properties }]) => Properties);
    expect(schedules.map((one) => one?.['ScheduleExpression'])).toEqual(['rate(15 minutes)', 'cron(17 3 * * ? *)']);
    const targets = schedules.map((one) => one?.['Target'] as { Input?: string } | undefined);
    expect(targets.map((target) => target?.Input)).toEqual([
      '{"scheduledAt":"<aws.scheduler.scheduled-time>"}',
      '{"tick":"clean-up"}',
    ]);
    expect(
      ofType(template, 'AWS::Events::Rule').filter(
        ([, { Properties }]) => Properties?.['ScheduleExpression'] !== undefined,
      ),
    ).toEqual([]);
    expect(JSON.stringify(template)).not.toMatch(/"(scheduler|iam):|"events:Put(Rule|Targets)/);
  });

  it('expires a schedule event before the next is due', () => {
    const text = JSON.stringify([
      ...ofType(template, 'AWS::Scheduler::Schedule'),
      ...ofType(template, 'AWS::Lambda::EventInvokeConfig'),
    ]);
    const ages = [...text.matchAll(/"MaximumEventAgeInSeconds":(\d+)/g)].map(([, seconds]) => Number(seconds));
    expect(ages).toEqual([600, 600, 600]);
  });

  it('has routes for GitHub and Slack, and IAM routes for the CLI, throttled, and logged without headers [SEC-60]', () => {
    expect(
      ofType(template, 'AWS::ApiGatewayV2::Route').map(
        ([, { Properties }]) => `${Properties?.['RouteKey']} ${Properties?.['AuthorizationType']}`,
      ),
    ).toEqual([
      'POST /webhooks/github NONE',
      'POST /slack/interactions NONE',
      'POST /cli/run AWS_IAM',
      'POST /cli/decide AWS_IAM',
      'POST /cli/retire AWS_IAM',
      'POST /cli/exec AWS_IAM',
    ]);
    expect(ofType(template, 'AWS::Lambda::Url')).toEqual([]);
    const stages = ofType(template, 'AWS::ApiGatewayV2::Stage').map(([, { Properties }]) => Properties);
    expect(stages).toMatchObject([{ DefaultRouteSettings: { ThrottlingBurstLimit: 100, ThrottlingRateLimit: 50 } }]);
    expect(JSON.stringify(stages)).not.toMatch(/header|query|authorizer/i);
  });
});
