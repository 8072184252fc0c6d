import { type Message, SQSClient } from '@aws-sdk/client-sqs';
import { FunctionTimedOut } from '../lambda/context.ts';
import type { FunctionHost } from '../lambda/function-host.ts';
import { TooManyRequestsException } from '../lambda/limits.ts';
import type { LocalLog } from '../process/log.ts';
import { region } from '../template/endpoints.ts';
import { pollerAgent } from '../wire/request-counts.ts';
import { failedMessageIds, recordsOf } from './batch.ts';
import { createReceiver, type Receiver } from './receiver.ts';

interface Mapping {
  readonly functionId: string;
  readonly queueName: string;
  readonly queueUrl: string;
  readonly queueArn: string;
  readonly fifo: boolean;
  /** Messages in one invocation, at most. */
  readonly batchSize: number;
  /** Invocations at a time, at most. */
  readonly maximumConcurrency: number;
  /** Whether the function returns partial batch responses. */
  readonly reportsFailures: boolean;
}

export interface Mappings {
  add(mapping: Mapping): void;
  start(sqsUrl: string): void;
  /** Names of the queues that feed a function. */
  fed(): readonly string[];
  /** Stops polling. Running batches continue. */
  close(): void;
  /** Resolves when the pollers have ended. */
  ended(): Promise<void>;
}

/** Lambda's pollers: one loop per queue mapping. */
export function createMappings(functions: FunctionHost, log: LocalLog): Mappings {
  const mappings: Mapping[] = [];
  const loops: Promise<void>[] = [];
  let client: SQSClient | undefined;
  let closed = false;
  return {
    add: (mapping) => void mappings.push(mapping),
    fed: () => mappings.map((mapping) => mapping.queueName),
    start(sqsUrl) {
      const credentials = { accessKeyId: 'local', secretAccessKey: 'local' };
      const own = new SQSClient({
        endpoint: sqsUrl,
        region,
        credentials,
        customUserAgent: pollerAgent,
        maxAttempts: 1,
      });
      client = own;
      for (const mapping of mappings)
        loops.push(poll(mapping, createReceiver(own, mapping.queueUrl), functions, () => closed, log));
    },
    close: () => {
      closed = true;
    },
    async ended() {
      await Promise.all(loops);
      client?.destroy();
    },
  };
}

/** Concurrency that a throttled poller regains per successful invocation. An estimate, since AWS publishes no figure. */
const recovery = 0.02;

/**
 * Receives only as many messages as free invocations can handle. Throttling lowers concurrency, as in Lambda. A throttled batch gets the worst
 * case: it uses up a receive and waits for its visibility timeout.
 */
async function poll(
  mapping: Mapping,
  receiver: Receiver,
  functions: FunctionHost,
  closed: () => boolean,
  log: LocalLog,
): Promise<void> {
  const busy = new Set<Promise<void>>();
  const maximum = mapping.fifo ? 1 : mapping.maximumConcurrency;
  let allowed = maximum;
  const adjust = (outcome: Outcome): void => {
    allowed =
      outcome === 'throttled' ? Math.max(1, Math.min(allowed, busy.size) - 1) : Math.min(maximum, allowed + recovery);
  };
  while (!closed()) {
    const concurrency = Math.floor(allowed);
    if (busy.size >= concurrency) {
      await Promise.race(busy);
      continue;
    }
    const messages = await receiver.receive((concurrency - busy.size) * mapping.batchSize);
    if (closed()) {
      await receiver.giveBack(messages);
      break;
    }
    for (let start = 0; start < messages.length; start += mapping.batchSize) {
      const work = runBatch(mapping, messages.slice(start, start + mapping.batchSize), receiver, functions, log)
        .then(adjust)
        .finally(() => busy.delete(work));
      busy.add(work);
    }
  }
  await Promise.all(busy);
}

type Outcome = 'invoked' | 'throttled';

/** Invokes the function and deletes successful messages. Failed ones are redelivered after the visibility timeout. */
async function runBatch(
  mapping: Mapping,
  messages: readonly Message[],
  receiver: Receiver,
  functions: FunctionHost,
  log: LocalLog,
): Promise<Outcome> {
  let failed: ReadonlySet<string>;
  try {
    const answer = await functions.invoke(mapping.functionId, { Records: recordsOf(messages, mapping.queueArn) });
    failed = mapping.reportsFailures ? failedMessageIds(answer, messages, mapping.fifo) : new Set();
  } catch (error) {
    log(`${mapping.functionId}: a batch of ${mapping.queueName} failed`, error);
    // Lambda kills code that has timed out. In this process it runs on, so it keeps its share of the concurrency until it ends.
    if (error instanceof FunctionTimedOut) await error.ended;
    return error instanceof TooManyRequestsException ? 'throttled' : 'invoked';
  }
  await receiver.remove(messages.filter((message) => !failed.has(message.MessageId ?? '')));
  return 'invoked';
}
