import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { LineMessage } from '../../events/line-message.ts';
import type { Queues } from '../../shared/ports/queue.ts';
import { testGuarantee, type Unkept } from './guarantees.ts';

export type QueueName = 'control' | 'lines';

/** An in-flight message. */
export interface Received {
  readonly message: unknown;
  /** How often it has been received, this time included. */
  readonly receives: number;
  /** The message group id. */
  readonly group: string | undefined;
  /** Makes it visible again after so many seconds. */
  requeue(seconds: number): Promise<void>;
  finish(): Promise<void>;
}

export interface QueuesUnderTest {
  readonly queues: Queues;
  /** Receives before a message is dead. */
  readonly receives: Readonly<Record<QueueName, number>>;
  /** Receives up to ten messages with the given visibility timeout. `waiting` polls until one arrives. */
  receive(queue: QueueName, hiddenSeconds: number, how?: 'waiting'): Promise<Received[]>;
  /** Takes the dead letters of a queue. */
  dead(queue: QueueName): Promise<unknown[]>;
  /** How many messages wait for their delay to end. */
  delayed(queue: QueueName): Promise<number>;
  /** Performs the next send but drops its response. */
  loseNextSend(queue: QueueName): void;
  /** The SDK retries after a lost response. The in-memory port reports it to the caller. */
  readonly afterLoss: 'sent' | 'STORE_UNREACHABLE';
  /** Advances a simulated clock, if there is one. */
  pass(seconds: number): void;
  stop(): Promise<void>;
}

/** Guarantees that some implementations lack. */
export type QueuePromise =
  'messages are grouped by repository' | 'invalid batch entries are rejected and the rest queued';

/** What every implementation of the Queues port must do, and the queues behind it. */
export function queuesContract(
  name: string,
  start: () => Promise<QueuesUnderTest>,
  unkept: Unkept<QueuePromise> = {},
): void {
  describe(`the queues on ${name}`, () => {
    let under: QueuesUnderTest;
    let count = 0;

    beforeAll(async () => {
      under = await start();
    });
    afterAll(() => under?.stop());

    const control = () => ({ format: 1, run: `run-${++count}`, group: '4711' }) as const;
    const line = (id = `line-${++count}`): LineMessage => ({
      format: 1,
      run: 'run-1',
      round: 1,
      phase: 'applying',
      line: id,
      group: '4711',
    });

    /** Takes everything that can be received now. */
    async function taken(queue: QueueName): Promise<unknown[]> {
      const messages: unknown[] = [];
      for (;;) {
        const received = await under.receive(queue, 600);
        if (received.length === 0) return messages;
        for (const one of received) await one.finish();
        messages.push(...received.map(({ message }) => message));
      }
    }

    /** The one message that can be received. */
    async function only(queue: QueueName, hiddenSeconds = 600, how?: 'waiting'): Promise<Received> {
      const [one, ...more] = await under.receive(queue, hiddenSeconds, how);
      expect(more).toEqual([]);
      if (!one) throw new Error('nothing can be received');
      return one;
    }

    test('a control message arrives as it was sent, in its own queue', async () => {
      const message = control();
      await under.queues.control(message);
      expect(await taken('control')).toEqual([message]);
      expect(await taken('lines')).toEqual([]);
    });

    test('however many lines are queued, each arrives once', async () => {
      const messages = Array.from({ length: 123 }, () => line());
      await under.queues.lines(messages);
      const arrived = await taken('lines');
      expect(arrived.map((message) => JSON.stringify(message)).sort()).toEqual(
        messages.map((message) => JSON.stringify(message)).sort(),
      );
    });

    test('queueing no lines sends nothing', async () => {
      await under.queues.lines([]);
      expect(await taken('lines')).toEqual([]);
    });

    test('a delayed message is not received before its time', async () => {
      await under.queues.control(control(), 900);
      await under.queues.lines([line()], 900);
      expect(await taken('control')).toEqual([]);
      expect(await taken('lines')).toEqual([]);
      await expect.poll(async () => [await under.delayed('control'), await under.delayed('lines')]).toEqual([1, 1]);
    });

    test('a delayed message is received when its time is over', async () => {
      const message = line();
      await under.queues.lines([message], 1);
      under.pass(1);
      const received = await only('lines', 600, 'waiting');
      expect(received).toMatchObject({ message, receives: 1 });
      await received.finish();
    });

    describe('a message that was received', () => {
      test('is hidden, can be deferred, counts receives and can be deleted', async () => {
        const message = line();
        await under.queues.lines([message]);
        for (const receives of [1, 2, 3]) {
          const received = await only('lines');
          expect(received).toMatchObject({ message, receives });
          expect(await under.receive('lines', 600)).toEqual([]);
          await received.requeue(0);
        }
        await (await only('lines')).finish();
        expect(await taken('lines')).toEqual([]);
        expect(await under.dead('lines')).toEqual([]);
      });

      test('is redelivered after its visibility timeout', async () => {
        const message = control();
        await under.queues.control(message);
        await only('control', 1);
        under.pass(1);
        const again = await only('control', 600, 'waiting');
        expect(again).toMatchObject({ message, receives: 2 });
        await again.finish();
      });

      test('is redelivered after the deferral delay, overriding the original timeout', async () => {
        const message = line();
        await under.queues.lines([message]);
        await (await only('lines', 600)).requeue(1);
        under.pass(1);
        const again = await only('lines', 600, 'waiting');
        expect(again).toMatchObject({ message, receives: 2 });
        await again.finish();
      });

      test('can be deferred harmlessly after deletion', async () => {
        await under.queues.lines([line()]);
        const received = await only('lines');
        await received.finish();
        await received.requeue(0);
        expect(await taken('lines')).toEqual([]);
      });

      test('can be deferred without affecting the rest of its batch', async () => {
        const messages = [line('a'), line('b'), line('c')];
        await under.queues.lines(messages);
        const batch: Received[] = [];
        while (batch.length < 3) batch.push(...(await under.receive('lines', 600, 'waiting')));
        for (const one of batch) await ((one.message as LineMessage).line === 'b' ? one.requeue(0) : one.finish());
        expect(await taken('lines')).toEqual([messages[1]]);
      });

      test.each(['control', 'lines'] as const)(
        "is dead-lettered exactly at the %s queue's receive limit",
        async (queue) => {
          const sent = { control: control(), lines: line() };
          const message = sent[queue];
          await (queue === 'control' ? under.queues.control(sent.control) : under.queues.lines([sent.lines]));
          for (let receives = 1; receives <= under.receives[queue]; receives += 1) {
            expect(await under.dead(queue)).toEqual([]);
            const received = await only(queue);
            expect(received).toMatchObject({ message, receives });
            await received.requeue(0);
          }
          expect(await under.receive(queue, 600)).toEqual([]);
          expect(await under.dead(queue)).toEqual([message]);
          expect(await under.dead(queue)).toEqual([]);
        },
      );
    });

    describe('a lost response', () => {
      const heard = (asked: Promise<unknown>): Promise<unknown> =>
        asked.then(
          () => 'sent',
          (error: { code: string }) => error.code,
        );

      test('to a send queues the message at least once', async () => {
        const message = control();
        under.loseNextSend('control');
        expect(await heard(under.queues.control(message))).toBe(under.afterLoss);
        expect(new Set((await taken('control')).map((one) => JSON.stringify(one)))).toEqual(
          new Set([JSON.stringify(message)]),
        );
      });

      test('to a batch queues each message at least once', async () => {
        const messages = [line(), line(), line()];
        under.loseNextSend('lines');
        expect(await heard(under.queues.lines(messages))).toBe(under.afterLoss);
        expect(new Set((await taken('lines')).map((one) => JSON.stringify(one)))).toEqual(
          new Set(messages.map((one) => JSON.stringify(one))),
        );
      });
    });

    const groups = async (): Promise<unknown[]> => {
      await under.queues.control(control());
      await under.queues.lines([{ ...line(), group: '42' }]);
      const received = [await only('control'), await only('lines')];
      for (const one of received) await one.finish();
      return received.map(({ group }) => group);
    };
    testGuarantee(unkept, 'messages are grouped by repository', {
      kept: async () => expect(await groups()).toEqual(['4711', '42']),
      instead: async () => expect(await groups()).toEqual([undefined, undefined]),
    });

    /** SQS rejects U+FFFF in messages. */
    const withOneRefused = () => [line('a'), line('\uffff'), line('c')];
    testGuarantee(unkept, 'invalid batch entries are rejected and the rest queued', {
      async kept() {
        const messages = withOneRefused();
        await expect(under.queues.lines(messages)).rejects.toMatchObject({
          code: 'STORE_UNREACHABLE',
          message: expect.stringContaining('InvalidMessageContents'),
        });
        const arrived = (await taken('lines')) as LineMessage[];
        expect(arrived.map((message) => message.line).sort()).toEqual(['a', 'c']);
      },
      async instead() {
        await under.queues.lines(withOneRefused());
        expect(await taken('lines')).toHaveLength(3);
      },
    });
  });
}
