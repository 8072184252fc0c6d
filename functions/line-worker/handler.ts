import type { SQSEvent } from 'aws-lambda';
import { lambdaHandler } from '../chain.ts';
import { toSqs } from '../hand-back.ts';
import { variable } from '../variable.ts';
import { lineWorld } from '../worlds.ts';
import { lineJob } from './job.ts';

/** Consumes the lines queue. Each message is one line of one run. */
export const handler = lambdaHandler((event: SQSEvent, context) =>
  lineJob(
    () => lineWorld(process.env, context),
    toSqs(() => variable(process.env, 'LINES_QUEUE_URL')),
    () => context.log,
  )(event, context),
);
