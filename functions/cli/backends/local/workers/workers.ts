import type { SQSBatchResponse } from 'aws-lambda';
import { visibilityOf } from '../../../../../infra/constructs/timing.ts';
import type { BasePorts, Ports } from '../../../../../shared/runtime/ports.ts';
import { deadLetterJob } from '../../../../dead-letter/job.ts';
import { lineJob } from '../../../../line-worker/job.ts';
import { controlJob } from '../../../../run-controller/job.ts';
import { runPeriodicTasks } from '../../../../schedule/periodic.ts';
import type { Context } from '../../../model/context.ts';
import type { LocalStore } from '../state/store.ts';
import { type Consumer, type ConsumerOptions, consume } from './consumer.ts';
import { openJobPorts, type PortOptions } from './ports.ts';

export interface WorkerOptions extends PortOptions {
  /** Lines processed at a time. */
  readonly concurrency?: number | undefined;
}

export interface Workers {
  /** When they started, in epoch ms. */
  readonly since: number;
  /** Creates the ports of one job. */
  ports(): Ports;
  /** Waits briefly for the control steps that follow a run's end or pause. */
  drain(): Promise<void>;
  /** Waits briefly for running jobs. Unfinished work stays queued for the next command. */
  stop(): Promise<void>;
}

interface WorkerHooks {
  /** Receives failures of the queues, not of jobs. */
  readonly onError: (error: unknown) => void;
  /** Suspends the sweep, which would wake unfinished runs. */
  readonly skipsBacklog: () => boolean;
}

const graceMs = 5_000;
/** A claim has ended this long after the function timeout (P1.1). */
const claimEndSeconds = 6;
const sweepEveryMs = 15 * 60_000;

/** Runs the deployed queue handlers and the sweep in this process. */
export async function startWorkers(
  store: LocalStore,
  options: WorkerOptions,
  context: Context,
  { onError, skipsBacklog }: WorkerHooks,
): Promise<Workers> {
  const since = store.clock.now();
  // The previous workers are gone. Their jobs can restart once their claims end, long before the visibility timeout.
  await store.queues.reclaim(store.timing.functionTimeout / 1000 + claimEndSeconds);
  const ports = await openJobPorts(store, options, context);
  const open = async () => ports.create();
  const log = () => store.log;
  const visibilitySeconds = visibilityOf(store.timing.functionTimeout / 1000);
  const start = (queue: ConsumerOptions['queue'], concurrency: number, handler: ConsumerOptions['handler']): Consumer =>
    consume(store.queues, {
      queue,
      concurrency,
      visibilitySeconds,
      onError,
      handler: (requeue) => withTimeLimit(handler(requeue), store),
    });
  const control = start('control', 10, (requeue) => controlJob(open, requeue, log));
  const consumers = [
    control,
    start('lines', options.concurrency ?? 50, (requeue) => lineJob(open, requeue, log)),
    start('dead', 2, (requeue) => deadLetterJob(ports.create, requeue, log)),
  ];
  const sweep = setInterval(() => {
    if (!skipsBacklog()) runPeriodicTasks(store).catch((error: unknown) => context.log('the sweep failed', error));
  }, sweepEveryMs);
  return {
    since,
    ports: ports.create,
    drain: () => withinGrace(control.idle()),
    async stop() {
      clearInterval(sweep);
      for (const consumer of consumers) consumer.stop();
      await withinGrace(Promise.all(consumers.map((consumer) => consumer.idle())));
      await ports.close();
    },
  };
}

async function withinGrace(work: Promise<unknown>): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = setTimeout(resolve, graceMs);
  await Promise.race([work, promise]);
  clearTimeout(timer);
}

type Handler = ReturnType<ConsumerOptions['handler']>;

/**
 * Gives up on a job after the function timeout, so that a stuck one frees its slot and its message is retried. Unlike in Lambda, its code keeps
 * running, but its deadline stops it from starting a write (P1.2).
 */
export function withTimeLimit(handler: Handler, { timing, log }: Pick<BasePorts, 'timing' | 'log'>): Handler {
  return (event, context) => {
    const { promise, resolve } = Promise.withResolvers<SQSBatchResponse>();
    const timer = setTimeout(() => {
      log.warn('a job timed out; the message will be retried', { ms: timing.functionTimeout });
      resolve({ batchItemFailures: event.Records.map(({ messageId }) => ({ itemIdentifier: messageId })) });
    }, timing.functionTimeout);
    return Promise.race([handler(event, context), promise]).finally(() => clearTimeout(timer));
  };
}
