import type { SQSEvent, SQSRecord } from 'aws-lambda';
import { lambdaHandler } from '../chain.ts';
import { toSqs } from '../hand-back.ts';
import { jobWorld } from '../worlds.ts';
import { deadJob } from './job.ts';

/** Derives the queue URL from the record's ARN: `arn:aws:sqs:<region>:<account>:<name>`. */
function queueUrlOf({ eventSourceARN }: SQSRecord): string {
  const [, , , region, account, name] = eventSourceARN.split(':');
  return `https://sqs.${region}.amazonaws.com/${account}/${name}`;
}

/** Consumes the dead-letter queues for line jobs and control steps. */
export const handler = lambdaHandler((event: SQSEvent, context) =>
  deadJob(
    () => jobWorld(process.env, context),
    toSqs(queueUrlOf),
    () => context.log,
  )(event, context),
);
