import { listenOnLoopback } from '../../../shared/platform/loopback.ts';
import type { Enforcer } from '../iam/enforcer.ts';
import { enforceRoles } from '../iam/guard.ts';
import { account, arn } from '../template/endpoints.ts';
import type { RequestCounter } from '../wire/request-counts.ts';
import { loadEmulator } from './fauxqs-parts.ts';

/** Message counts of one queue. */
export interface QueueDepth {
  readonly visible: number;
  readonly inFlight: number;
  readonly delayed: number;
}

export interface Queues {
  readonly url: string;
  readonly port: number;
  create(name: string, attributes: Record<string, string>): void;
  send(name: string, body: string): void;
  depths(): Record<string, QueueDepth>;
  /** When the next hidden message of these queues becomes visible; undefined while one is visible, or in flight and not known to have failed. */
  nextDue(names: readonly string[], failedReceipts: ReadonlySet<string>): number | undefined;
  /** Makes all pending long polls return empty. */
  endPolls(): void;
  stop(): Promise<void>;
}

/** SQS on fauxqs, in memory. */
export async function startQueues(counter: RequestCounter, enforcer: Enforcer): Promise<Queues> {
  const emulator = await loadEmulator();
  const { app, store } = emulator;
  await app.ready();
  app.server.on('request', (request) => counter.count('sqs', request));
  const listening = await listenOnLoopback(enforceRoles(app.server, enforcer));
  return {
    url: listening.url,
    port: listening.port,
    create(name, attributes) {
      store.createQueue(name, `${listening.url}/${account}/${name}`, arn('sqs', name), attributes);
    },
    send: (name, body) => store.getQueueByName(name)?.enqueue(emulator.message(body)),
    depths: () => Object.fromEntries([...store.allQueues()].map((queue) => [queue.name, depthOf(queue)])),
    nextDue(names, failedReceipts) {
      let due = Infinity;
      for (const queue of names.flatMap((name) => store.getQueueByName(name) ?? [])) {
        queue.processTimers();
        const { ready, inflight, delayed } = queue.inspectMessages();
        if (ready.length > 0 || inflight.some(({ receiptHandle }) => !failedReceipts.has(receiptHandle)))
          return undefined;
        due = Math.min(
          due,
          ...inflight.map((message) => message.visibilityDeadline),
          ...delayed.map((message) => message.delayUntil),
        );
      }
      return due;
    },
    endPolls() {
      for (const queue of store.allQueues()) queue.cancelWaiters();
    },
    async stop() {
      await listening.close();
      await app.close();
    },
  };
}

function depthOf(queue: {
  processTimers(): void;
  inspectMessages(): { ready: unknown[]; delayed: unknown[]; inflight: unknown[] };
}): QueueDepth {
  queue.processTimers(); // fauxqs otherwise updates visibility only on receive
  const { ready, inflight, delayed } = queue.inspectMessages();
  return { visible: ready.length, inFlight: inflight.length, delayed: delayed.length };
}
