import { afterEach, expect, test } from 'vitest';
import { type Emulator, startEmulator } from '../emulator.ts';
import { sendTo } from '../sample-clients.fixture.ts';
import { functionNamed, jobsFor, templateOf } from '../sample-template.fixture.ts';

let emulator: Emulator;
afterEach(() => emulator.stop());

test.each([
  { properties: {}, invocations: 16, dead: 1 },
  { properties: { RecursiveLoop: 'Allow' }, invocations: 20, dead: 0 },
])(
  'a chain of 20 messages makes $invocations invocations with $properties',
  async ({ properties, invocations, dead }) => {
    const declared = functionNamed('Worker')['Worker'];
    const Worker = {
      ...declared,
      Type: 'AWS::Lambda::Function',
      Properties: { ...declared?.Properties, ...properties },
    };
    let count = 0;
    const worker = async (): Promise<void> => {
      if (++count < 20) await sendTo(emulator, 'Jobs', 'next');
    };
    emulator = await startEmulator({
      template: templateOf({ Worker }, jobsFor('Worker')),
      handlers: { worker: async () => worker },
      skipWaits: true,
    });
    await sendTo(emulator, 'Jobs', 'first');
    await emulator.idle();
    expect(count).toBe(invocations);
    expect((await emulator.queueDepths())['JobsDead']?.visible).toBe(dead);
  },
);

test('an invocation above the account’s concurrency is throttled and costs its message a receive', async () => {
  const throttled = Promise.withResolvers<unknown>();
  emulator = await startEmulator({
    template: templateOf(functionNamed('Worker'), jobsFor('Worker', { batchSize: 1, maxReceiveCount: 1 })),
    handlers: { worker: async () => async () => void (await throttled.promise) },
    accountConcurrency: 2,
    skipWaits: true,
    log: (_text, error) => throttled.resolve(error),
  });
  for (const body of ['a', 'b', 'c']) await sendTo(emulator, 'Jobs', body);
  await emulator.idle();
  expect(await throttled.promise).toMatchObject({ name: 'TooManyRequestsException' });
  expect((await emulator.queueDepths())['JobsDead']?.visible).toBe(1);
});
