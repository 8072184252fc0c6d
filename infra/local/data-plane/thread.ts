import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { createEnforcer } from '../iam/enforcer.ts';
import { type ClockOffset, followClock } from '../process/clock.ts';
import { createRequestCounter } from '../wire/request-counts.ts';
import type { Reply, Request } from './data-plane.ts';
import { startQueues } from './queues.ts';
import { startTables } from './tables.ts';

/** Entry point of the worker thread that runs DynamoDB and SQS. Each port that it receives gets new, empty ones. */
if (!parentPort) throw new Error('the data plane runs as a thread');

// dynalite throws when a client goes away in the middle of a request, as a killed function does; the next request is fine.
process.on('uncaughtException', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'ECONNRESET') throw error;
});

followClock(workerData as ClockOffset);
// A rejection ends the thread, which the parent reports.
parentPort.on('message', (port: MessagePort) => void open(port));

async function open(port: MessagePort): Promise<void> {
  const counter = createRequestCounter();
  const enforcer = createEnforcer((call) => port.postMessage(call));
  const [tables, queues] = await Promise.all([startTables(counter, enforcer), startQueues(counter, enforcer)]);

  const calls: Readonly<Record<Request['call'], (...args: never[]) => unknown>> = {
    addSession: enforcer.add,
    createTable: tables.create,
    createQueue: queues.create,
    send: queues.send,
    depths: queues.depths,
    nextDue: queues.nextDue,
    endPolls: queues.endPolls,
    counts: counter.counts,
    resetCounts: counter.reset,
    stop: () => Promise.all([tables.stop(), queues.stop()]).then(() => undefined),
  };

  async function serve({ id, call, args }: Request): Promise<Reply> {
    try {
      return { id, value: await calls[call](...(args as never[])) };
    } catch (error) {
      return { id, error };
    }
  }

  port.on('message', (request: Request) => void serve(request).then((reply) => port.postMessage(reply)));
  port.postMessage({ id: 0, value: { dynamodb: tables.url, sqs: queues.url } } satisfies Reply);
}
