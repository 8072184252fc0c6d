import type { Server } from 'node:http';
import { type SqsRequest, storeTraceHeader } from '../wire/trace-header.ts';

/** The part of a fauxqs queue that is used here. */
interface EmulatedQueue {
  enqueue(message: unknown): void;
  processTimers(): void;
  cancelWaiters(): void;
  inspectMessages(): {
    ready: unknown[];
    delayed: { delayUntil: number }[];
    inflight: { receiptHandle: string; visibilityDeadline: number }[];
  };
}

interface QueueStore {
  createQueue(name: string, url: string, arn: string, attributes: Record<string, string>): EmulatedQueue;
  getQueueByName(name: string): EmulatedQueue | undefined;
  allQueues(): Iterable<EmulatedQueue & { readonly name: string }>;
}

interface EmulatorApp {
  readonly server: Server;
  addHook(name: 'preHandler', hook: (request: SqsRequest) => Promise<void>): void;
  ready(): Promise<unknown>;
  close(): Promise<void>;
}

/** fauxqs internals. They are assembled here because `startFauxqs` listens on all network interfaces. */
export interface EmulatorParts {
  readonly store: QueueStore;
  readonly app: EmulatorApp;
  message(body: string): unknown;
}

/** Loads unexported fauxqs modules by path, which is why its version is pinned. */
export async function loadEmulator(): Promise<EmulatorParts> {
  const main = import.meta.resolve('fauxqs');
  const part = (file: string): Promise<Record<string, unknown>> => import(new URL(file, main).href);
  const [{ buildApp }, { SqsStore }, { SnsStore }, { S3Store }] = await Promise.all([
    part('app.js'),
    part('sqs/sqsStore.js'),
    part('sns/snsStore.js'),
    part('s3/s3Store.js'),
  ]);
  const queueStore = SqsStore as { new (): QueueStore; createMessage(body: string): unknown };
  const store = new queueStore();
  const build = buildApp as (options: unknown) => EmulatorApp;
  const app = build({
    logger: false,
    stores: { sqsStore: store, snsStore: construct(SnsStore), s3Store: construct(S3Store) },
  });
  app.addHook('preHandler', storeTraceHeader);
  return { store, app, message: (body) => queueStore.createMessage(body) };
}

const construct = (made: unknown): unknown => new (made as new () => unknown)();
