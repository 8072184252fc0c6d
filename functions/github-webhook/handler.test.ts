import { createHash, createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { APIGatewayProxyEventV2, Context } from 'aws-lambda';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { handler } from './handler.ts';

let secret = 'a secret of the webhook';
const body = readFileSync(new URL('../../events/samples/github-pull-request.json', import.meta.url), 'utf8');

/** Requests received by the fake AWS endpoint. */
const requests: { operation: string; input: Record<string, unknown> }[] = [];
const responses: Record<string, (input: Record<string, unknown>) => object> = {
  GetSecretValue: () => ({ SecretString: secret }),
  PutItem: () => ({}),
  SendMessage: ({ MessageBody }) => ({
    MessageId: '1',
    MD5OfMessageBody: createHash('md5').update(String(MessageBody)).digest('hex'),
  }),
};
let aws: Server;

beforeAll(async () => {
  aws = createServer(async (request, response) => {
    let text = '';
    for await (const chunk of request) text += chunk;
    const operation = String(request.headers['x-amz-target']).split('.').at(-1) ?? '';
    const input = JSON.parse(text);
    requests.push({ operation, input });
    response.setHeader('content-type', 'application/x-amz-json-1.0');
    response.end(JSON.stringify(responses[operation]?.(input) ?? {}));
  });
  await new Promise<void>((resolve) => aws.listen(0, '127.0.0.1', resolve));
  vi.stubEnv('AWS_ENDPOINT_URL', `http://127.0.0.1:${(aws.address() as AddressInfo).port}`);
  for (const [name, value] of Object.entries({
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'x',
    AWS_SECRET_ACCESS_KEY: 'x',
    TABLE_NAME: 'state',
    CONTROL_QUEUE_URL: 'http://127.0.0.1/000000000000/control',
    WEBHOOK_SECRET_ID: 'webhook-secret',
    REPOSITORIES: 'acme/storefront',
  }))
    vi.stubEnv(name, value);
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => {
  vi.unstubAllEnvs();
  aws.closeAllConnections();
  aws.close();
});

function deliver(signedWith = secret) {
  const headers = {
    'x-github-event': 'pull_request',
    'x-github-delivery': '72d3162e-cc78-11e3-81ab-4c9367dc0958',
    'x-hub-signature-256': `sha256=${createHmac('sha256', signedWith).update(body).digest('hex')}`,
  };
  return handler({ headers, body, isBase64Encoded: false } as unknown as APIGatewayProxyEventV2, {} as Context);
}

it('reads its secret once, then makes one put and one send per delivery', async () => {
  const written = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  expect((await deliver()).statusCode).toBe(202);
  expect((await deliver()).statusCode).toBe(202);
  expect((await deliver('guessed')).statusCode).toBe(401);

  expect(requests.map((one) => one.operation)).toEqual([
    'GetSecretValue',
    'PutItem',
    'SendMessage',
    'PutItem',
    'SendMessage',
  ]);
  const [, put, message] = requests;
  expect(put?.input).toMatchObject({
    TableName: 'state',
    Item: { pk: { S: expect.stringMatching(/^RUN#[0-9a-f]{32}$/) }, sk: { S: 'META' }, status: { S: 'recorded' } },
  });
  expect(put?.input['ConditionExpression']).toContain('attribute_not_exists');
  expect(message?.input).toMatchObject({
    QueueUrl: 'http://127.0.0.1/000000000000/control',
    MessageGroupId: '1296269',
  });
  const lines = written.mock.calls.map(([line]) => JSON.parse(String(line)));
  expect(lines.map((line) => line.level)).toEqual(['info', 'info', 'warn']);
});

it('accepts a rotated secret and refuses the old one after five minutes', async () => {
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const old = secret;
  expect((await deliver(old)).statusCode).toBe(202);
  secret = 'the rotated secret';
  vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 300_000);
  expect((await deliver(old)).statusCode).toBe(401);
  expect((await deliver(secret)).statusCode).toBe(202);
});

it('reads the secret again soon after rejecting a signature', async () => {
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const start = Date.now() + 900_000;
  const now = vi.spyOn(Date, 'now').mockReturnValue(start);
  expect((await deliver('the secret of a new App')).statusCode).toBe(401);
  secret = 'the secret of a new App';
  expect((await deliver()).statusCode).toBe(401);
  now.mockReturnValue(start + 3_000);
  expect((await deliver()).statusCode).toBe(202);
});
