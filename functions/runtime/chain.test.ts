import { setTimeout } from 'node:timers/promises';
import { inspect } from 'node:util';
import type { Context } from 'aws-lambda';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type InvocationContext, lambdaHandler } from './chain.ts';

const canary = 'canary-in-an-error-4711';
const contextOf = (awsRequestId: string): Context => ({ awsRequestId }) as Context;
let lines: unknown[];

beforeEach(() => {
  lines = [];
  vi.spyOn(process.stdout, 'write').mockImplementation((line) => lines.push(JSON.parse(String(line))) > 0);
});
afterEach(() => vi.restoreAllMocks());

async function failing(_event: unknown, { redactor }: InvocationContext): Promise<{ statusCode: number }> {
  redactor.register(canary);
  throw new TypeError(`refused ${canary}`, { cause: new Error(canary) });
}

it('gives overlapping invocations their own request ids', async () => {
  const gate = Promise.withResolvers<void>();
  const handler = lambdaHandler(async (name: string, { log }) => {
    if (name === 'first') await gate.promise;
    log.warn(name);
    gate.resolve();
  });
  await Promise.all([handler('first', contextOf('id-1')), handler('second', contextOf('id-2'))]);
  expect(lines).toMatchObject([
    { message: 'second', requestId: 'id-2' },
    { message: 'first', requestId: 'id-1' },
  ]);
});

it('masks an uncaught error in the log and in what the runtime receives', async () => {
  const thrown = await lambdaHandler(failing)({}, contextOf('id-1')).catch((error: unknown) => error);
  expect(thrown).toMatchObject({ name: 'TypeError', message: 'refused [REDACTED]' });
  expect(lines).toMatchObject([
    { level: 'error', message: 'invocation failed', requestId: 'id-1', error: { message: 'refused [REDACTED]' } },
  ]);
  expect(inspect([thrown, lines], { depth: null })).not.toContain(canary);
});

it('returns the error response of an HTTP function', async () => {
  expect(await lambdaHandler(failing, { statusCode: 503 })({}, contextOf('id-1'))).toEqual({ statusCode: 503 });
  expect(lines).toMatchObject([{ message: 'invocation failed' }]);
});

it('leaves the time-out to Lambda, which resets the process', async () => {
  // Timers fire in order: an early time-out, due at once, would come before the handler's second one.
  const handler = lambdaHandler(() => setTimeout(1).then(() => setTimeout(1, 'finished')));
  expect(await handler({}, { ...contextOf('id-1'), getRemainingTimeInMillis: () => 0 })).toBe('finished');
});
