import {
  type BatchResultErrorEntry,
  SendMessageBatchCommand,
  type SendMessageBatchRequestEntry,
  SendMessageCommand,
  type SQSClient,
} from '@aws-sdk/client-sqs';
import type { Clock } from '../../ports/clock.ts';
import type { Queues } from '../../ports/queue.ts';
import { awsRequestError, isThrottled } from './aws-errors.ts';
import { backoffMs } from './throttling.ts';

export interface SqsQueuesOptions {
  readonly client: SQSClient;
  /** URLs of the two queues. */
  readonly control: string;
  readonly lines: string;
  readonly clock: Pick<Clock, 'sleep'>;
}

/** The SQS limit per batch request. */
const batchSize = 10;
const requestsAtOnce = 8;
const attempts = 4;

/**
 * Implements the queues on SQS. A lost response can duplicate a message, which consumers tolerate. `MessageGroupId` enables fair queueing
 * between repositories; it does not order messages.
 * @throws LockkeeperError STORE_UNREACHABLE if any message fails. Others may have been sent.
 */
export function sqsQueues({ client, control, lines, clock }: SqsQueuesOptions): Queues {
  async function sendBatch(messages: readonly { group: string }[], delaySeconds: number): Promise<void> {
    let left: SendMessageBatchRequestEntry[] = messages.map((message, index) => ({
      Id: String(index),
      MessageBody: JSON.stringify(message),
      MessageGroupId: message.group,
      ...delayed(delaySeconds),
    }));
    for (let attempt = 1; ; attempt++) {
      const { Failed = [] } = await withAwsError(() =>
        client.send(new SendMessageBatchCommand({ QueueUrl: lines, Entries: left })),
      );
      if (Failed.length === 0) return;
      const refused = Failed.find((one) => one.SenderFault && !isThrottled(errorOf(one)));
      if (refused || attempt === attempts) throw awsRequestError('queueing lines', errorOf(refused ?? Failed[0]));
      left = left.filter((entry) => Failed.some((failed) => failed.Id === entry.Id));
      await clock.sleep(backoffMs(attempt));
    }
  }

  return {
    async control(message, delaySeconds = 0) {
      const body = {
        QueueUrl: control,
        MessageBody: JSON.stringify(message),
        MessageGroupId: message.group,
        ...delayed(delaySeconds),
      };
      await withAwsError(() => client.send(new SendMessageCommand(body)));
    },
    async lines(messages, delaySeconds = 0) {
      const batches = chunks(messages, batchSize);
      for (const together of chunks(batches, requestsAtOnce))
        await Promise.all(together.map((batch) => sendBatch(batch, delaySeconds)));
    },
  };
}

async function withAwsError<T>(request: () => Promise<T>): Promise<T> {
  try {
    return await request();
  } catch (error) {
    throw awsRequestError('queueing a message', error);
  }
}

const errorOf = (entry: BatchResultErrorEntry | undefined): Error =>
  Object.assign(new Error(entry?.Message ?? ''), { name: entry?.Code ?? 'Error' });

const delayed = (seconds: number) => (seconds > 0 ? { DelaySeconds: Math.min(900, Math.ceil(seconds)) } : {});

function chunks<T>(all: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(all.length / size) }, (_, index) =>
    all.slice(index * size, (index + 1) * size),
  );
}
