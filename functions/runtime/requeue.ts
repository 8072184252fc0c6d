import type { SQSRecord } from 'aws-lambda';
import { sqs } from '../../shared/platform/aws/aws-clients.ts';
import { deferMessage } from '../../shared/platform/aws/visibility.ts';
import type { Requeue } from './queue-job.ts';

/** Returns a message to SQS for later delivery. `queueUrl` gives the record's source queue. */
export const requeueToSqs =
  (queueUrl: (record: SQSRecord) => string): Requeue =>
  (record, seconds) =>
    deferMessage(sqs(process.env), queueUrl(record), record.receiptHandle, seconds);
