import type { Context, SQSBatchResponse, SQSEvent } from 'aws-lambda';
import type { Delivery, QueueName, SqliteQueues } from '../../../../../shared/platform/sqlite/queues.ts';
import type { Requeue } from '../../../../runtime/queue-job.ts';

export interface ConsumerOptions {
  readonly queue: QueueName;
  readonly concurrency: number;
  readonly visibilitySeconds: number;
  /** Creates the queue's Lambda handler for one message. */
  readonly handler: (requeue: Requeue) => (event: SQSEvent, context: Context) => Promise<SQSBatchResponse>;
  /** Called if the queue itself fails. */
  readonly onError: (error: unknown) => void;
}

export interface Consumer {
  /** Resolves when no message is being processed. Until `stop`, that means none is visible. */
  idle(): Promise<void>;
  /** Stops receiving. Running jobs continue. */
  stop(): void;
}

/** Finds delayed messages and those of other processes. This process's own sends are delivered at once. */
const pollMs = 25;

/** Jobs that start together also compute and wait together. Smaller groups compute while the others wait for a provider. */
const receiveBatch = 10;

/** Feeds a queue to a handler, one message per call, as Lambda's event source mapping does. */
export function consume(
  queues: SqliteQueues,
  { queue, concurrency, visibilitySeconds, handler, onError }: ConsumerOptions,
): Consumer {
  const tasks = new Set<Promise<unknown>>();
  let free = concurrency;
  let stopped = false;

  function track(work: Promise<void>): void {
    const task = work.catch(onError).finally(() => tasks.delete(task));
    tasks.add(task);
  }

  function poll(): void {
    if (!stopped && free > 0) track(receive(Math.min(free, receiveBatch)));
  }

  /** Reserves the slots first, so that overlapping receives cannot exceed the concurrency. */
  async function receive(slots: number): Promise<void> {
    free -= slots;
    let deliveries: Delivery[] = [];
    try {
      deliveries = await queues.receive(queue, slots, visibilitySeconds);
    } finally {
      free += slots - deliveries.length;
    }
    for (const delivery of deliveries) track(deliver(delivery));
    if (deliveries.length > 0) poll();
  }

  async function deliver(delivery: Delivery): Promise<void> {
    const record = {
      messageId: String(delivery.id),
      body: delivery.body,
      eventSourceARN: queue,
      attributes: { ApproximateReceiveCount: String(delivery.receives) },
    };
    const handle = handler((_record, seconds) => queues.defer(delivery, seconds));
    const { batchItemFailures } = await handle({ Records: [record] } as SQSEvent, {} as Context).finally(() => {
      free += 1;
      poll();
    });
    if (batchItemFailures.length === 0) await queues.remove(delivery);
  }

  const timer = setInterval(poll, pollMs);
  queues.sent.on(queue, poll);
  return {
    async idle() {
      poll();
      while (tasks.size > 0) await Promise.all(tasks);
    },
    stop() {
      stopped = true;
      clearInterval(timer);
      queues.sent.off(queue, poll);
    },
  };
}
