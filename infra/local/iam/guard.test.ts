import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { GetSecretValueCommand } from '@aws-sdk/client-secrets-manager';
import { StartExecutionCommand } from '@aws-sdk/client-sfn';
import { SendMessageCommand } from '@aws-sdk/client-sqs';
import { AssumeRoleCommand } from '@aws-sdk/client-sts';
import { GetCommand, PutCommand, ScanCommand } from '@aws-sdk/lib-dynamodb';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { dynamoReads, s3Reads, secretsManager, sfn, sqs, sts } from '../../../shared/platform/aws/aws-clients.ts';
import { awsTiming } from '../../constructs/timing.ts';
import { synthesizeTemplate } from '../../template.ts';
import { type Emulator, startEmulator } from '../emulator.ts';
import { assertNoneDenied } from './roles.ts';

let emulator: Emulator;
/** The variables of the webhook function, whose role may put run items, queue a step and read one secret. */
let webhook: Record<string, string>;
/** Names of the resources. */
let names: Record<string, string>;

beforeAll(async () => {
  emulator = await startEmulator({
    template: synthesizeTemplate({ timing: awsTiming }),
    handlers: {},
    schedules: false,
  });
  webhook = emulator.functionEnvironment('github-webhook');
  names = emulator.functionEnvironment('run-controller');
});
afterAll(() => emulator?.stop());

const put = (pk: string) =>
  dynamoReads(webhook).send(
    new PutCommand({ TableName: names['TABLE_NAME'], Item: { pk, sk: 'META', body: 'é'.repeat(100_000) } }),
  );
const get = async (pk: string) =>
  (
    await dynamoReads(emulator.environment).send(
      new GetCommand({ TableName: names['TABLE_NAME'], Key: { pk, sk: 'META' } }),
    )
  ).Item;

test('an allowed write arrives whole, and a denied one does not arrive and is reported', async () => {
  await put('RUN#1');
  expect((await get('RUN#1'))?.['body']).toBe('é'.repeat(100_000));
  await expect(put('SCOPE#1')).rejects.toThrow(
    /assumed-role\/\w+\/github-webhook is not authorized to perform: dynamodb:PutItem/,
  );
  expect(await get('SCOPE#1')).toBeUndefined();
  await emulator.counts(); // reports of the table's thread arrive before this answer
  expect(() => assertNoneDenied(emulator.judged())).toThrow(/github-webhook dynamodb:PutItem \S+ SCOPE#1/);
});

test.each<[string, string, number, () => Promise<unknown>]>([
  [
    'an operation that is not modelled',
    'AccessDeniedException',
    400,
    () => dynamoReads(webhook).send(new ScanCommand({ TableName: names['TABLE_NAME'] })),
  ],
  [
    'a message',
    'AccessDenied',
    403,
    () => sqs(webhook).send(new SendMessageCommand({ QueueUrl: names['LINES_QUEUE_URL'], MessageBody: '{}' })),
  ],
  [
    'an object',
    'AccessDenied',
    403,
    () => s3Reads(webhook).send(new PutObjectCommand({ Bucket: names['BUCKET_NAME'], Key: 'runs/a', Body: 'a' })),
  ],
  [
    'a secret',
    'AccessDeniedException',
    400,
    () => secretsManager(webhook).send(new GetSecretValueCommand({ SecretId: names['SEALING_KEY_SECRET_ID'] })),
  ],
  [
    'an execution',
    'AccessDeniedException',
    400,
    () => sfn(webhook).send(new StartExecutionCommand({ stateMachineArn: names['STATE_MACHINE_ARN'] })),
  ],
  [
    'a role',
    'AccessDenied',
    403,
    () =>
      sts(webhook).send(new AssumeRoleCommand({ RoleArn: 'arn:aws:iam::000000000000:role/a', RoleSessionName: 'aa' })),
  ],
])('%s is refused with %s and status %i', async (_what, name, httpStatusCode, send) => {
  await expect(send()).rejects.toMatchObject({ name: expect.stringContaining(name), $metadata: { httpStatusCode } });
});

test('a missing object is reported as missing only to a role that may list the bucket', async () => {
  const read = (entry: string) =>
    s3Reads(emulator.functionEnvironment(entry)).send(
      new GetObjectCommand({ Bucket: names['BUCKET_NAME'], Key: 'runs/1/seen-1' }),
    );
  await expect(read('run-controller')).rejects.toMatchObject({ name: 'NoSuchKey' });
  await expect(read('cli-api')).rejects.toMatchObject({ name: 'AccessDenied' });
});
