/** Drives the queue handlers as SQS and Lambda do, with one record per invocation. */
import type { Context, SQSBatchResponse, SQSEvent, SQSRecord } from 'aws-lambda';
import type { Requeue } from '../../../functions/runtime/queue-job.ts';
import type { ManualClock } from '../ports/manual-clock.ts';
import type { MemoryQueues } from '../ports/memory-queues.ts';
import { type Mail, putBack } from '../ports/redelivery.ts';

type Job = (event: SQSEvent, context: Context) => Promise<SQSBatchResponse>;

/** Handler factories, by queue. */
export interface Jobs {
  readonly control: (handBack: Requeue) => Job;
  readonly lines: (handBack: Requeue) => Job;
  readonly dead: (handBack: Requeue) => Job;
}

export interface Post {
  /** Delivers one message, which is then acknowledged, retried or dead-lettered. */
  deliver(mail: Mail): Promise<void>;
  /** The message that is being worked on. */
  current(): Mail | undefined;
}

/** @param visibilityTimeout seconds until a failed message is retried. */
export function post(queues: MemoryQueues, clock: ManualClock, jobs: Jobs, hiddenSeconds: number): Post {
  let current: Mail | undefined;
  let count = 0;

  async function deliver(mail: Mail): Promise<void> {
    const received = (mail.received ?? 0) + 1;
    let away: number | undefined;
    const handBack: Requeue = async (_record, seconds) => {
      away = seconds;
    };
    const outer = current;
    current = mail;
    const job = mail.dead ? jobs.dead : jobs[mail.queue];
    const { batchItemFailures } = await job(handBack)({ Records: [recordOf(mail, received, `m-${++count}`)] }, {} as Context);
    current = outer;
    if (batchItemFailures.length === 0) return;
    clock.advance(1); // Even an immediate retry takes time.
    putBack(queues, mail, received, away ?? hiddenSeconds);
  }

  return { deliver, current: () => current };
}

/** A message as Lambda hands it to a handler. */
export function recordOf(mail: Mail, received: number, messageId: string): SQSRecord {
  const attributes = { ApproximateReceiveCount: String(received), SentTimestamp: '0', SenderId: 'house', ApproximateFirstReceiveTimestamp: '0' };
  const source = { eventSource: 'aws:sqs', eventSourceARN: `arn:aws:sqs:eu-central-1:123456789012:${mail.queue}`, awsRegion: 'eu-central-1' };
  return { messageId, receiptHandle: messageId, body: JSON.stringify(mail.message), attributes, messageAttributes: {}, md5OfBody: '', ...source };
}
