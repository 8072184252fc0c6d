/** Runs the AWS examples of docs/guides/providers.md through the CLI on MiniStack, and checks them with other clients. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { S3 } from '@aws-sdk/client-s3';
import { Scheduler } from '@aws-sdk/client-scheduler';
import { SQS } from '@aws-sdk/client-sqs';
import { SSM } from '@aws-sdk/client-ssm';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { fencesOf } from '../../repository/docs/fences.ts';
import { type Caller, caller, generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { startMiniStack } from '../differential/services.ts';

const [ops = '', policy = '', handWritten = ''] = fencesOf('docs/guides/providers.md')
  .filter(({ body }) => body.includes('111122223333'))
  .map(({ body }) => body.replaceAll('111122223333', '000000000000'));
const { url: endpoint, stop } = await startMiniStack();
afterAll(stop);
const credentials = { accessKeyId: 'AKIAOPERATOR', secretAccessKey: 'CANARY-operator' };
const settings = { endpoint, region: 'eu-west-1', credentials };

async function cognito(operation: string, input: object): Promise<Record<string, unknown>> {
  const headers = {
    'x-amz-target': `AWSCognitoIdentityProviderService.${operation}`,
    authorization: 'AWS4-HMAC-SHA256 Credential=a/20260101/eu-west-1/cognito-idp/aws4_request',
  };
  const response = await fetch(endpoint, { method: 'POST', headers, body: JSON.stringify(input) });
  expect(response.status).toBe(200);
  return { ...Object.values((await response.json()) as object)[0], LastModifiedDate: 0 };
}

async function project(plan: string): Promise<Caller> {
  const me = caller((await packCli(generousTiming)).main);
  onTestFinished(() => me.remove());
  Object.assign(me.environment, {
    AWS_ENDPOINT_URL: endpoint,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_REGION: settings.region,
    AWS_ACCESS_KEY_ID: credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
    SESSION_KEY: 'CANARY-first',
  });
  const hosts = '    http_hosts: [scheduler.eu-west-1.amazonaws.com, sqs.eu-west-1.amazonaws.com]';
  writeFileSync(join(me.folder, 'lockkeeper.yaml'), `${policy}\n${hosts}\n`);
  me.git('add', '.');
  me.git('-c', 'user.name=A', '-c', 'user.email=a@example.test', 'commit', '--message', 'Add a policy');
  me.git('branch', 'main');
  me.plan(plan);
  return me;
}

async function run(me: Caller, command: string, pull: number, ...flags: string[]): Promise<void> {
  const { document, stdout, stderr } = await me.json(command, '--pr', String(pull), ...flags);
  expect(document, stdout).toMatchObject({ ok: true, receipt: { status: 'complete' } });
  expect(stdout + stderr).not.toContain('CANARY');
}

it('two previews add, update and remove their own parts, and leave everything else', async () => {
  const [ssm, s3, Bucket] = [new SSM(settings), new S3({ ...settings, forcePathStyle: true }), 'shop-uploads'];
  await s3.createBucket({ Bucket, CreateBucketConfiguration: { LocationConstraint: 'eu-west-1' } });
  const { Id: UserPoolId } = await cognito('CreateUserPool', { PoolName: 'shop' });
  const own = { ClientName: 'web', GenerateSecret: true, CallbackURLs: ['https://shop.example'] };
  const client = await cognito('CreateUserPoolClient', { UserPoolId, ...own, RefreshTokenValidity: 7 });
  const liveClient = () => cognito('DescribeUserPoolClient', { UserPoolId, ClientId: client['ClientId'] });
  const rules = async () => (await s3.getBucketCors({ Bucket })).CORSRules ?? [];
  const plan = `${ops.replace('eu-west-1_AbCdEf123', String(UserPoolId)).replace('1example23456789', String(client['ClientId']))}
  - { id: mode, adapter: aws, op: ssm_parameter, name: "mode-\${ctx.slug}", value: 1.10, description: Mode }\n`;
  const me = await project(plan);

  await run(me, 'apply', 1);
  const Name = '/shop/pr-1/session-key';
  const kept = {
    Name,
    Type: 'SecureString',
    KeyId: 'alias/shop',
    Tier: 'Advanced',
    Description: 'é',
    AllowedPattern: '.+',
  } as const;
  await ssm.putParameter({ ...kept, Value: 'CANARY-first', Overwrite: true });
  const theirs = {
    ID: 'a&<é>',
    AllowedOrigins: ['*'],
    AllowedMethods: ['GET'],
    ExposeHeaders: ['ETag'],
    MaxAgeSeconds: 0,
  };
  await s3.putBucketCors({ Bucket, CORSConfiguration: { CORSRules: [...(await rules()), theirs] } });
  await run(me, 'apply', 2);
  me.environment['SESSION_KEY'] = 'CANARY-second';
  me.plan(plan.replace('[GET, PUT]', '[POST]').replace('description: Mode', 'description: Other'));
  await run(me, 'apply', 1);

  expect((await ssm.getParameters({ Names: [Name, 'mode-pr-1'], WithDecryption: true })).Parameters).toMatchObject([
    { Value: 'CANARY-second' },
    { Value: '1.10', Type: 'String' },
  ]);
  const described = [kept, { Name: 'mode-pr-1', Description: 'Other' }].map((one) => expect.objectContaining(one));
  expect((await ssm.describeParameters({})).Parameters).toEqual(expect.arrayContaining(described));
  expect(await rules()).toMatchObject([{ ID: 'pr-1', AllowedMethods: ['POST'] }, theirs, { ID: 'pr-2' }]);
  const urls = [1, 2].map((pull) => `https://pr-${pull}.preview.example.com/callback`);
  expect(await liveClient()).toEqual({ ...client, CallbackURLs: [...own.CallbackURLs, ...urls] });
  const files = globSync('{.git/lockkeeper,.lockkeeper}/**', { cwd: me.folder, withFileTypes: true }).filter((one) =>
    one.isFile(),
  );
  const stored = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1')).join();
  expect([Name, 'CANARY', String(client['ClientSecret'])].filter((text) => stored.includes(text))).toEqual([Name]);

  await run(me, 'destroy', 1);
  expect(await rules()).toMatchObject([theirs, { ID: 'pr-2' }]);
  await s3.putBucketCors({ Bucket, CORSConfiguration: { CORSRules: (await rules()).slice(1) } });
  await run(me, 'destroy', 2);
  await expect(rules()).rejects.toMatchObject({ name: 'NoSuchCORSConfiguration' });
  expect([await liveClient(), (await ssm.describeParameters({})).Parameters]).toEqual([client, []]);
});

it('hand-written lines manage a schedule group and a queue', async () => {
  const me = await project(handWritten);
  async function live(): Promise<unknown[]> {
    const { ScheduleGroups = [] } = await new Scheduler(settings).listScheduleGroups({ NamePrefix: 'shop' });
    return [...ScheduleGroups.map(({ Name }) => Name), ...((await new SQS(settings).listQueues({})).QueueUrls ?? [])];
  }

  await run(me, 'apply', 3);
  expect(await live()).toEqual(['shop-pr-3', expect.stringContaining('/shop-pr-3')]);
  await run(me, 'destroy', 3);
  expect(await live()).toEqual([]);
});

it('--sim reaches neither STS nor the operator’s endpoint', async () => {
  const me = await project(ops);
  me.environment['AWS_ENDPOINT_URL'] = 'not a URL';
  await run(me, 'apply', 4, '--sim');
});
