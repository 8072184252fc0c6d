import { ChangeMessageVisibilityCommand, type SQSClient } from '@aws-sdk/client-sqs';
import { awsRequestError, exceptionName } from './aws-errors.ts';

/** SQS keeps a message invisible for twelve hours at most. */
const maxVisibilitySeconds = 43_200;

/**
 * Redelivers a message after `seconds`, typically when another worker's claim expires (P1.1). Does nothing if it is already visible.
 * @throws LockkeeperError STORE_UNREACHABLE. The message then returns after its normal visibility timeout.
 */
export async function deferMessage(
  client: SQSClient,
  queueUrl: string,
  receiptHandle: string,
  seconds: number,
): Promise<void> {
  const VisibilityTimeout = Math.min(maxVisibilitySeconds, Math.max(0, Math.ceil(seconds)));
  try {
    await client.send(
      new ChangeMessageVisibilityCommand({ QueueUrl: queueUrl, ReceiptHandle: receiptHandle, VisibilityTimeout }),
    );
  } catch (error) {
    if (['MessageNotInflight', 'ReceiptHandleIsInvalid', 'InvalidParameterValue'].includes(exceptionName(error)))
      return;
    throw awsRequestError('deferring a message', error);
  }
}
