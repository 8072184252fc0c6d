import { StartBuildCommand } from '@aws-sdk/client-codebuild';
import type { STSClient } from '@aws-sdk/client-sts';
import { expect, test, vi } from 'vitest';
import { manualClock } from '../../../test/support/ports/manual-clock.ts';
import { isPermanent } from '../../errors/details.ts';
import { assumedRoles } from './assumed-roles.ts';
import { codebuild } from './aws-clients.ts';
import { awsRequestError, isThrottled } from './aws-errors.ts';
import { backoffMs, retryThrottled } from './throttling.ts';

const answered = (name: string, httpStatusCode = 400): Error =>
  Object.assign(new Error('reason'), { name, $metadata: { httpStatusCode } });

test.each([
  ['ThrottlingException', 400, true, false],
  ['ProvisionedThroughputExceededException', 400, true, false],
  ['RequestLimitExceeded', 400, true, false],
  ['RequestThrottled', 403, true, false],
  ['SlowDown', 503, true, false],
  ['AccessDenied', 403, false, true],
  ['AccessDeniedException', 400, false, true],
  ['ResourceNotFoundException', 400, false, true],
  ['ValidationException', 400, false, true],
  ['NoSuchBucket', 404, false, true],
  ['ExpiredTokenException', 400, false, false],
  ['RequestTimeout', 400, false, false],
  ['InternalServerError', 500, false, false],
])('%s (HTTP %i): throttled %s, permanent %s', (name, status, throttled, permanent) => {
  expect(isThrottled(answered(name, status))).toBe(throttled);
  expect(isPermanent(awsRequestError('writing', answered(name, status)).problem)).toBe(permanent);
});

test('pauses are jittered', () => {
  const pauses = Array.from({ length: 100 }, () => backoffMs(3));
  expect(new Set(pauses).size).toBeGreaterThan(1);
  expect(pauses.filter((ms) => ms < 200 || ms > 400)).toEqual([]);
});

test('retries end within their time', async () => {
  const clock = manualClock(0);
  await expect(
    retryThrottled(() => Promise.reject(answered('Throttling')), { clock, withinMs: 2500 }),
  ).rejects.toMatchObject({ name: 'Throttling' });
  expect(clock.slept.length).toBeGreaterThanOrEqual(5);
  expect(clock.now()).toBeLessThanOrEqual(2500);
});

test('a request that may have taken effect is not repeated', async () => {
  const send = vi
    .fn()
    .mockRejectedValueOnce(answered('Throttling'))
    .mockRejectedValue(answered('InternalServerError', 500));
  await expect(retryThrottled(send, { clock: manualClock(), withinMs: 2500 })).rejects.toMatchObject({
    name: 'InternalServerError',
  });
  expect(send).toHaveBeenCalledTimes(2);
});

test('a process that was frozen during a pause sends nothing more', async () => {
  const clock = manualClock();
  const send = vi.fn().mockRejectedValue(answered('Throttling'));
  await expect(
    retryThrottled(send, { clock: { now: clock.now, sleep: () => clock.sleep(60_000) }, withinMs: 2500 }),
  ).rejects.toThrow();
  expect(send).toHaveBeenCalledOnce();
});

test('a throttled AssumeRole is not reported as a refused role', async () => {
  const client = { send: () => Promise.reject(answered('Throttling')) } as unknown as STSClient;
  await expect(assumedRoles(client).assume('role', 'session')).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
});

test('a throttled StartBuild is repeated', async () => {
  const client = codebuild({
    AWS_REGION: 'eu-central-1',
    AWS_ACCESS_KEY_ID: 'throttled',
    AWS_SECRET_ACCESS_KEY: 'x',
    AWS_ENDPOINT_URL: 'http://127.0.0.1',
  });
  const response = (statusCode: number, body: object) => ({
    response: { statusCode, headers: {}, body: Buffer.from(JSON.stringify(body)) },
  });
  client.config.requestHandler.handle = vi
    .fn()
    .mockResolvedValueOnce(response(400, { __type: 'ThrottlingException' }))
    .mockResolvedValue(response(200, { build: { id: 'b' } }));
  expect(await client.send(new StartBuildCommand({ projectName: 'apply' }))).toMatchObject({ build: { id: 'b' } });
});
