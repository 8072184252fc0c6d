import type { SQSBatchResponse } from 'aws-lambda';
import type { BasePorts } from '../../../../../shared/runtime/ports.ts';
import type { ConsumerOptions } from './consumer.ts';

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
