import type { SQSEvent } from 'aws-lambda';
import { afterEach, expect, test } from 'vitest';
import { type Emulator, startEmulator } from '../emulator.ts';
import { advanceClock } from '../process/clock.ts';
import { sendTo } from '../sample-clients.fixture.ts';
import { functionNamed, jobsFor, type QueueParts, templateOf } from '../sample-template.fixture.ts';

let emulator: Emulator | undefined;
afterEach(() => emulator?.stop());

type Worker = (event: SQSEvent) => Promise<unknown>;

async function startWith(worker: Worker, queue: QueueParts = {}): Promise<Emulator> {
  emulator = await startEmulator({
    template: templateOf(functionNamed('Worker'), jobsFor('Worker', queue)),
    handlers: { worker: async () => worker },
    skipWaits: true,
  });
  return emulator;
}

/** A worker that records message bodies and fails those matching `fails`. */
function recorder(fails: (body: string, attempt: number) => boolean): { seen: string[]; worker: Worker } {
  const seen: string[] = [];
  const worker: Worker = async ({ Records }) => {
    seen.push(...Records.map(({ body }) => body));
    const failed = Records.filter(({ body, attributes }) => fails(body, Number(attributes.ApproximateReceiveCount)));
    return { batchItemFailures: failed.map(({ messageId }) => ({ itemIdentifier: messageId })) };
  };
  return { seen, worker };
}

test('only the failed messages of a batch are redelivered', async () => {
  const { seen, worker } = recorder((body, attempt) => body === 'b' && attempt === 1);
  const running = await startWith(worker);
  for (const body of ['a', 'b', 'c']) await sendTo(running, 'Jobs', body);
  await running.idle();
  expect(seen.sort()).toEqual(['a', 'b', 'b', 'c']);
});

test('a message that exceeds the receive limit is dead-lettered', async () => {
  const { seen, worker } = recorder(() => true);
  const running = await startWith(worker, { maxReceiveCount: 2 });
  await sendTo(running, 'Jobs', 'poison');
  await running.idle();
  expect(seen).toEqual(['poison', 'poison']);
  expect((await running.queueDepths())['JobsDead']).toEqual({ visible: 1, inFlight: 0, delayed: 0 });
});

test('a worker that throws has its whole batch delivered again', async () => {
  let attempts = 0;
  const running = await startWith(async () => {
    attempts += 1;
    if (attempts === 1) throw new Error('first try');
    return undefined;
  });
  await sendTo(running, 'Jobs', 'once more');
  await running.idle();
  expect(attempts).toBe(2);
});

test('code that runs on after its time-out still counts towards the maximum concurrency', async () => {
  const [began, finish] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let calls = 0;
  const worker = async () => {
    calls += 1;
    began.resolve();
    await finish.promise;
  };
  const running = await startWith(worker, { batchSize: 1, maximumConcurrency: 1 });
  await sendTo(running, 'Jobs', 'slow');
  await began.promise;
  advanceClock(600_000);
  await sendTo(running, 'Jobs', 'next');
  // Each round trip gives the poller time to take the message.
  for (let turn = 0; turn < 20; turn += 1) await sendTo(running, 'JobsDead', 'turn');
  expect(calls).toBe(1);
  finish.resolve();
  await running.idle();
  expect(calls).toBe(3);
});

test('an invocation that hangs counts as failed at the function time-out, and its message is delivered again', async () => {
  let attempts = 0;
  const began = Promise.withResolvers<void>();
  const running = await startWith(async () => {
    attempts += 1;
    began.resolve();
    return attempts === 1 ? new Promise(() => undefined) : undefined;
  });
  await sendTo(running, 'Jobs', 'slow');
  await began.promise;
  advanceClock(600_000);
  await running.idle();
  expect(attempts).toBe(2);
});

test("concurrency reaches but never exceeds the mapping's limit", async () => {
  let now = 0;
  let most = 0;
  const gate = Promise.withResolvers<void>();
  const running = await startWith(
    async () => {
      now += 1;
      most = Math.max(most, now);
      if (now === 3) gate.resolve();
      await gate.promise;
      await new Promise(setImmediate);
      now -= 1;
    },
    { batchSize: 1, maximumConcurrency: 3 },
  );
  await Promise.all(Array.from({ length: 12 }, (_, index) => sendTo(running, 'Jobs', `m${index}`)));
  await running.idle();
  expect(most).toBe(3);
});

test('messages stay visible while all invocations are busy', async () => {
  const gate = Promise.withResolvers<void>();
  const began = Promise.withResolvers<void>();
  const running = await startWith(
    async () => {
      began.resolve();
      await gate.promise;
    },
    { batchSize: 1, maximumConcurrency: 1 },
  );
  for (const body of ['first', 'second', 'third']) await sendTo(running, 'Jobs', body);
  await began.promise;
  expect((await running.queueDepths())['Jobs']).toEqual({ visible: 2, inFlight: 1, delayed: 0 });
  gate.resolve();
  await running.idle();
});

test('a delayed message is not delivered before it is due, and idle waits for it unless told not to', async () => {
  const { seen, worker } = recorder(() => false);
  const running = await startWith(worker);
  await sendTo(running, 'Jobs', 'later', 900);
  await running.idle({ ignoreDelayed: true });
  expect(seen).toEqual([]);
  await running.idle();
  expect(seen).toEqual(['later']);
});

test('stop gives up an invocation that does not end', async () => {
  const began = Promise.withResolvers<void>();
  const errors: string[] = [];
  const own = await startEmulator({
    template: templateOf(functionNamed('Worker'), jobsFor('Worker')),
    handlers: {
      worker: async () => () => {
        began.resolve();
        return new Promise(() => undefined);
      },
    },
    stopWithinMs: 0,
    log: (_, error) => void errors.push(String(error)),
  });
  await sendTo(own, 'Jobs', 'stuck');
  await began.promise;
  await own.stop();
  expect(errors).toEqual(['Error: the local emulator has stopped']);
});
