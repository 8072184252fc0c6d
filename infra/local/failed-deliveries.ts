import type { SQSBatchResponse, SQSEvent } from 'aws-lambda';
import type { FunctionHost } from './lambda/function-host.ts';

/**
 * Wraps the host that the SQS pollers invoke, and adds the receipt handle of each failed record to `failed`. The queue alone cannot tell a message
 * that waits for redelivery from one that a poller is about to deliver or delete: both are in flight.
 */
export function recordFailedDeliveries(functions: FunctionHost, failed: Set<string>): FunctionHost {
  return {
    ...functions,
    async invoke(...args) {
      let records = (args[1] as SQSEvent).Records;
      try {
        const answer = (await functions.invoke(...args)) as Partial<SQSBatchResponse> | null;
        records = records.filter(({ messageId }) =>
          answer?.batchItemFailures?.some(({ itemIdentifier }) => itemIdentifier === messageId),
        );
        return answer;
      } finally {
        for (const { receiptHandle } of records) failed.add(receiptHandle);
      }
    },
  };
}
