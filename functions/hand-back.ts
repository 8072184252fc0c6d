import type { SQSRecord } from 'aws-lambda';
import { sqs } from '../shared/platform/clients.ts';
import { handBack } from '../shared/platform/visibility.ts';
import type { HandBack } from './queue-job.ts';

/** Returns a message to SQS for later delivery. `queueUrl` gives the record's source queue. */
export const toSqs =
  (queueUrl: (record: SQSRecord) => string): HandBack =>
  (record, seconds) =>
    handBack(sqs(process.env), queueUrl(record), record.receiptHandle, seconds);
