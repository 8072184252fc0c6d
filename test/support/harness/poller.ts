/** Drives the queue handlers as SQS and Lambda do, with one record per invocation. */
import type { Context, SQSBatchResponse, SQSEvent, SQSRecord } from 'aws-lambda';
import type { Requeue } from '../../../functions/runtime/queue-job.ts';
import type { ManualClock } from '../ports/manual-clock.ts';
import type { MemoryQueues } from '../ports/memory-queues.ts';
import { type ReceivedMessage, retryOrDeadLetter } from '../ports/redelivery.ts';

type Job = (event: SQSEvent, context: Context) => Promise<SQSBatchResponse>;

/** Handler factories, by queue. */
export interface Jobs {
  readonly control: (requeue: Requeue) => Job;
  readonly lines: (requeue: Requeue) => Job;
  readonly dead: (requeue: Requeue) => Job;
}

export interface Poller {
  /** Delivers one message, which is then acknowledged, retried or dead-lettered. */
  deliver(mail: ReceivedMessage): Promise<void>;
  /** The message that is being worked on. */
  current(): ReceivedMessage | undefined;
}

/** @param visibilityTimeout seconds until a failed message is retried. */
export function createPoller(queues: MemoryQueues, clock: ManualClock, jobs: Jobs, visibilityTimeout: number): Poller {
  let current: ReceivedMessage | undefined;
  let count = 0;

  async function deliver(mail: ReceivedMessage): Promise<void> {
    const received = (mail.received ?? 0) + 1;
    let delay: number | undefined;
    const requeue: Requeue = async (_record, seconds) => {
      delay = seconds;
    };
    const outer = current;
    current = mail;
    const job = mail.dead ? jobs.dead : jobs[mail.queue];
    const { batchItemFailures } = await job(requeue)(
      { Records: [recordOf(mail, received, `m-${++count}`)] },
      {} as Context,
    );
    current = outer;
    if (batchItemFailures.length === 0) return;
    clock.advance(1); // Even an immediate retry takes time.
    retryOrDeadLetter(queues, mail, received, delay ?? visibilityTimeout);
  }

  return { deliver, current: () => current };
}

/** A message as Lambda hands it to a handler. */
export function recordOf(mail: ReceivedMessage, received: number, messageId: string): SQSRecord {
  const attributes = {
    ApproximateReceiveCount: String(received),
    SentTimestamp: '0',
    SenderId: 'house',
    ApproximateFirstReceiveTimestamp: '0',
  };
  const source = {
    eventSource: 'aws:sqs',
    eventSourceARN: `arn:aws:sqs:eu-central-1:123456789012:${mail.queue}`,
    awsRegion: 'eu-central-1',
  };
  return {
    messageId,
    receiptHandle: messageId,
    body: JSON.stringify(mail.message),
    attributes,
    messageAttributes: {},
    md5OfBody: '',
    ...source,
  };
}
