import type { SQSEvent, SQSRecord } from 'aws-lambda';
import { lambdaHandler } from '../runtime/chain.ts';
import { createBasePorts } from '../runtime/ports.ts';
import { requeueToSqs } from '../runtime/requeue.ts';
import { deadLetterJob } from './job.ts';

/** Derives the queue URL from the record's ARN: `arn:aws:sqs:<region>:<account>:<name>`. */
function queueUrlOf({ eventSourceARN }: SQSRecord): string {
  const [, , , region, account, name] = eventSourceARN.split(':');
  return `https://sqs.${region}.amazonaws.com/${account}/${name}`;
}

/** Consumes the dead-letter queues for line jobs and control steps. */
export const handler = lambdaHandler((event: SQSEvent, context) =>
  deadLetterJob(
    () => createBasePorts(process.env, context),
    requeueToSqs(queueUrlOf),
    () => context.log,
  )(event, context),
);
