import type { Context, SQSEvent, SQSRecord } from 'aws-lambda';
import { describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { controlMessage } from '../../events/control/control-message.ts';
import { lineMessage } from '../../events/line-message.ts';
import { queueJob } from '../../functions/runtime/queue-job.ts';
import { createHarness } from '../support/harness/harness.ts';

const wake = { format: 1, run: 'r-1', group: '7101' };
const line = { ...wake, round: 1, phase: 'applying', line: 'a' };

const record = (messageId: string, body: object): SQSRecord =>
  ({
    messageId,
    body: JSON.stringify(body),
    receiptHandle: 'h',
    attributes: { ApproximateReceiveCount: '1' },
    eventSourceARN: 'arn:aws:sqs:::q',
  }) as SQSRecord;

/** Returns which messages were retried and which were processed. */
async function handled(message: z.ZodType<object>, records: readonly SQSRecord[]) {
  const work = vi.fn(async (_world: object, _message: object) => undefined);
  const { world: open, log } = createHarness();
  const job = queueJob({ message, open: () => open(), log: () => log, requeue: async () => undefined, work });
  const answer = await job({ Records: [...records] } as SQSEvent, {} as Context);
  return {
    back: answer.batchItemFailures.map((failure) => failure.itemIdentifier),
    worked: work.mock.calls.map(([, given]) => given),
  };
}

const queues = {
  control: [controlMessage, wake],
  lines: [lineMessage, line],
  'dead letters': [z.union([lineMessage, controlMessage]), wake],
} as const;

describe('a message of a newer format', () => {
  it.each(Object.entries(queues))(
    'in the %s queue is retried without blocking other messages',
    async (_name, [schema, known]) => {
      const answer = await handled(schema, [record('newer', { ...known, format: 99 }), record('known', known)]);
      expect(answer).toEqual({ back: ['newer'], worked: [known] });
    },
  );

  it('is retried even if it only has an extra field', async () => {
    const answer = await handled(controlMessage, [record('newer', { ...wake, urgency: 'high' })]);
    expect(answer).toEqual({ back: ['newer'], worked: [] });
  });
});

describe('an item of a newer format', () => {
  it('is left unchanged, and its message is retried until newer code handles it', async () => {
    const harness = createHarness();
    const id = await harness.command({ commit: 'one' });
    const key = { pk: `RUN#${id}`, sk: 'META' };
    await harness.memory.table.write(key, { set: { format: 99 } }, { is: 'always' });
    const before = harness.memory.items();
    const message = harness.queues.take('control');
    if (message === undefined) throw new Error('a command queues its run');
    await harness.deliver(message);
    expect(harness.memory.items()).toEqual(before);
    expect(harness.queues.waiting()).toHaveLength(1);
    expect(harness.logged.map((entry) => entry.message)).toContainEqual(expect.stringContaining('format 99'));
  });
});
