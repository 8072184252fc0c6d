import type { Context, SQSEvent } from 'aws-lambda';
import { describe, expect, it } from 'vitest';
import { RetryLater } from '../../shared/errors/error.ts';
import { createHarness } from '../../test/support/harness/harness.ts';
import { recordOf } from '../../test/support/harness/poller.ts';
import { deadLetterJob } from '../dead-letter/job.ts';
import { lineJob } from '../line-worker/job.ts';
import { controlJob } from '../run-controller/job.ts';

const canary = 'canary-in-a-message-4711';
const wake = { format: 1, run: 'r-1', group: '7101' } as const;
const line = { ...wake, round: 1, phase: 'applying', line: 'a' } as const;

/** Runs a job on one message body. Returns whether it will be retried, and the log. */
async function handleMessage(which: 'control' | 'lines' | 'dead', body: string, { broken }: { broken?: Error } = {}) {
  const harness = createHarness();
  const requeue = async (): Promise<void> => undefined;
  const open = () => {
    if (broken) throw broken;
    return harness.world();
  };
  const jobs = {
    control: controlJob(
      async () => open(),
      requeue,
      () => harness.log,
    ),
    lines: lineJob(
      async () => open(),
      requeue,
      () => harness.log,
    ),
    dead: deadLetterJob(open, requeue, () => harness.log),
  };
  const record = { ...recordOf({ queue: 'control', message: wake, at: 0 }, 3, 'm-7'), body };
  const { batchItemFailures } = await jobs[which]({ Records: [record] } as SQSEvent, {} as Context);
  return {
    back: batchItemFailures.length > 0,
    errors: harness.logged.filter(({ level }) => level === 'error'),
    harness,
  };
}

describe('an unreadable message', () => {
  it.each(['control', 'lines', 'dead'] as const)(
    'stays in the %s queue and is logged with the cause and a hint',
    async (which) => {
      const { back, errors } = await handleMessage(which, `{"format": 1, "run": "${canary}"`);
      expect(back).toBe(true);
      expect(errors).toEqual([
        {
          level: 'error',
          message: 'a message cannot be read',
          fields: {
            messageId: 'm-7',
            queue: 'control',
            receives: 3,
            code: 'MESSAGE_UNREADABLE',
            why: 'The queue message is not valid JSON.',
            hint: expect.stringContaining('Deploy the version that sent it'),
          },
        },
      ]);
    },
  );

  it('is logged with the invalid fields but not their values (I1)', async () => {
    const { errors } = await handleMessage('lines', JSON.stringify({ ...line, round: canary, [canary]: canary }));
    expect(errors[0]?.fields?.['why']).toBe(
      'This version does not support the queue message’s format: round (invalid_type), body (unrecognized_keys).',
    );
    expect(JSON.stringify(errors)).not.toContain(canary);
  });

  it('is logged even if the ports cannot be created', async () => {
    const { back, errors } = await handleMessage('control', JSON.stringify(wake), {
      broken: new Error('the variable TABLE_NAME is not set'),
    });
    expect(back).toBe(true);
    expect(errors.map(({ fields }) => fields)).toMatchObject([
      { run: 'r-1', code: 'INTERNAL', why: 'the variable TABLE_NAME is not set' },
    ]);
  });
});

describe('a job that fails', () => {
  it('logs the run and line, with secrets masked (I1)', async () => {
    const harness = createHarness();
    const world = harness.world();
    world.redactor.register(canary);
    const table = { ...world.table, get: () => Promise.reject(new Error(`the store said ${canary}`)) };
    const job = lineJob(
      async () => ({ ...world, table }),
      async () => undefined,
      () => harness.log,
    );
    const { batchItemFailures } = await job(
      { Records: [recordOf({ queue: 'lines', message: line, at: 0 }, 1, 'm-1')] } as SQSEvent,
      {} as Context,
    );
    expect(batchItemFailures).toHaveLength(1);
    expect(harness.logged).toMatchObject([
      {
        level: 'error',
        message: 'a job failed; the message will be retried',
        fields: { run: 'r-1', line: 'a', why: 'the store said [REDACTED]' },
      },
    ]);
  });

  it('with RetryLater is requeued without an error log', async () => {
    const harness = createHarness();
    const world = harness.world();
    const table = { ...world.table, get: () => Promise.reject(new RetryLater('claimed by another worker', 7)) };
    const requeued: number[] = [];
    const job = controlJob(
      async () => ({ ...world, table }),
      async (_record, seconds) => void requeued.push(seconds),
      () => harness.log,
    );
    const { batchItemFailures } = await job(
      { Records: [recordOf({ queue: 'control', message: wake, at: 0 }, 1, 'm-1')] } as SQSEvent,
      {} as Context,
    );
    expect({ back: batchItemFailures.length, requeued, logged: harness.logged }).toEqual({
      back: 1,
      requeued: [7],
      logged: [],
    });
  });
});
