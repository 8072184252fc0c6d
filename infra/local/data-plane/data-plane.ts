import { MessageChannel } from 'node:worker_threads';
import type { JudgedCall, Session } from '../iam/enforcer.ts';
import type { RequestCounts } from '../wire/request-counts.ts';
import type { QueueDepth } from './queues.ts';
import type { TableSpec } from './tables.ts';
import { returnThread, takeThread } from './threads.ts';

export interface Request {
  readonly id: number;
  readonly call: Exclude<keyof DataPlane, 'dynamodb' | 'sqs'>;
  readonly args: readonly unknown[];
}

export interface Reply {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: unknown;
}

/** Runs DynamoDB and SQS in a worker thread, so that they do not share a core with the functions. */
export interface DataPlane {
  readonly dynamodb: string;
  readonly sqs: string;
  /** Enforces a session's role on its requests. */
  addSession(session: Session): Promise<void>;
  createTable(spec: TableSpec): Promise<void>;
  createQueue(name: string, attributes: Readonly<Record<string, string>>): Promise<void>;
  send(queueName: string, body: string): Promise<void>;
  depths(): Promise<Readonly<Record<string, QueueDepth>>>;
  nextDue(queueNames: readonly string[], failedReceipts: ReadonlySet<string>): Promise<number | undefined>;
  endPolls(): Promise<void>;
  counts(): Promise<RequestCounts>;
  resetCounts(): Promise<void>;
  stop(): Promise<void>;
}

/** Starts empty services; resolves when both endpoints listen. A thread that dies rejects this and every later call. */
export async function startDataPlane(report: (call: JudgedCall) => void = () => undefined): Promise<DataPlane> {
  const thread = takeThread();
  const { port1: port, port2: threadsPort } = new MessageChannel();
  thread.postMessage(threadsPort, [threadsPort]);
  const waiting = new Map<number, PromiseWithResolvers<unknown>>();
  let last = 0;
  let death: Error | undefined;

  const expect = (id: number): Promise<unknown> => {
    const reply = Promise.withResolvers<unknown>();
    if (death) reply.reject(death);
    else waiting.set(id, reply);
    return reply.promise;
  };
  const die = (error: Error): void => {
    death ??= error;
    for (const reply of waiting.values()) reply.reject(death);
    waiting.clear();
  };
  port.on('message', (message: Reply | JudgedCall) => {
    if ('allowed' in message) return report(message);
    const { id, value, error } = message;
    const reply = waiting.get(id);
    waiting.delete(id);
    if (error === undefined) reply?.resolve(value);
    else reply?.reject(error);
  });
  const failed = (error: unknown): void => die(error instanceof Error ? error : new Error(String(error)));
  const exited = (code: number): void => die(new Error(`the data plane has ended with code ${code}`));
  thread.on('error', failed).on('exit', exited);

  const call = <T>(name: Request['call'], ...args: unknown[]): Promise<T> => {
    last += 1;
    const reply = expect(last);
    port.postMessage({ id: last, call: name, args } satisfies Request);
    return reply as Promise<T>;
  };
  async function stop(): Promise<void> {
    if (death) return;
    const hasClosed = await call('stop').then(
      () => true,
      () => false,
    );
    die(new Error('the data plane has stopped'));
    port.close();
    thread.off('error', failed).off('exit', exited);
    await (hasClosed ? returnThread(thread) : thread.terminate());
  }
  const endpoints = (await expect(0)) as { dynamodb: string; sqs: string };
  return {
    ...endpoints,
    addSession: (session) => call('addSession', session),
    createTable: (spec) => call('createTable', spec),
    createQueue: (name, attributes) => call('createQueue', name, attributes),
    send: (queueName, body) => call('send', queueName, body),
    depths: () => call('depths'),
    nextDue: (queueNames, failedReceipts) => call('nextDue', queueNames, failedReceipts),
    endPolls: () => call<void>('endPolls').catch(() => undefined),
    counts: () => call('counts'),
    resetCounts: () => call('resetCounts'),
    stop,
  };
}
