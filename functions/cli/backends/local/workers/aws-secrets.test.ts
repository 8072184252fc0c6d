import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { openVault } from '../../../../../infra/local/secrets/vault.ts';
import { createRedactor } from '../../../../../shared/redact/redactor.ts';
import { parseReference, type SecretReference } from '../../../../../shared/secrets/reference.ts';
import { awsSecretSource } from './aws-secrets.ts';

/** A name that starts with a capital letter is answered with that error, and `silent` not at all. */
async function account(timeoutMs = 60_000) {
  const regions: unknown[] = [];
  const server = createServer(async (request, response) => {
    const { SecretId, Name = SecretId } = (await json(request).catch(() => ({}))) as Record<string, string>;
    regions.push(request.headers.authorization?.split('/')[2]);
    if (Name === undefined || Name === 'silent') return;
    if (/^[A-Z]/.test(Name))
      response.writeHead(400).end(JSON.stringify({ __type: Name.split('/')[0], message: 'CANARY-key.' }));
    else response.end(JSON.stringify({ SecretString: '{"KEY":"remote","MORE":1}', Parameter: { Value: 'remote' } }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const vault = openVault();
  vault.write('secret', 'stored', '{"KEY":"one"}');
  vault.write('parameter', 'stored', 'two');
  const variables = {
    AWS_ENDPOINT_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'CANARY-key',
  };
  const source = awsSecretSource({ vault, variables, prefix: 'lockkeeper', redactor: createRedactor(), timeoutMs });
  return { regions, read: (text: string) => source.resolve('preview', parseReference(text) as SecretReference) };
}

const fails = (why: string): object => ({ found: false, why: expect.stringContaining(why) });

test.each([
  ['aws-sm://stored#KEY', { value: 'one' }, []],
  ['ssm://stored', { value: 'two' }, []],
  ['aws-sm://stored#MORE', fails('has no key MORE'), []],
  ['aws-sm://shop#KEY', { value: 'remote' }, ['us-east-1']],
  ['ssm:///shop/url', { value: 'remote' }, ['us-east-1']],
  ['aws-sm://arn:aws:secretsmanager:eu-west-1:111122223333:secret:shop-AbCdEf#KEY', { value: 'remote' }, ['eu-west-1']],
  ['ssm://arn:aws:ssm:eu-west-2:111122223333:parameter/shop', { value: 'remote' }, ['eu-west-2']],
  ['ssm://ParameterNotFound', fails('does not exist (AWS region us-east-1)'), ['us-east-1']],
  ['ssm://ValidationException/url', fails('write ssm:///ValidationException/url'), ['us-east-1']],
  ['aws-sm://AccessDeniedException', fails('access denied'), ['us-east-1']],
  ['aws-sm://ExpiredTokenException', fails('HTTP 400): [REDACTED]'), ['us-east-1']],
])('resolves %s from secrets.json, or else at AWS', async (text, expected, asked) => {
  const { read, regions } = await account();
  expect(await read(text)).toMatchObject(expected);
  expect(regions).toEqual(asked);
});

test('the caller’s AWS credentials read no internal secret and none of another environment [SEC-833]', async () => {
  const { read, regions } = await account();
  for (const text of [
    'aws-sm://lockkeeper/sealing-key',
    'ssm:///lockkeeper/production/KEY',
    'ssm:///aws/reference/secretsmanager/lockkeeper/sealing-key',
  ])
    expect(await read(text)).toMatchObject(fails('is not allowed'));
  expect(regions).toEqual([]);
});

test('after a timeout, only secrets.json is read', async () => {
  const { read } = await account(1);
  expect(await read('aws-sm://silent')).toMatchObject(fails('the request to AWS timed out'));
  expect(await read('ssm://shop')).toMatchObject(fails('an earlier request'));
  expect(await read('ssm://stored')).toMatchObject({ value: 'two' });
});
