import type { SQSEvent } from 'aws-lambda';
import { lambdaHandler } from '../chain.ts';
import { requeueToSqs } from '../hand-back.ts';
import { requireVariable } from '../variable.ts';
import { createWorkerPorts } from '../worlds.ts';
import { lineJob } from './job.ts';

/** Consumes the lines queue. Each message is one line of one run. */
export const handler = lambdaHandler((event: SQSEvent, context) =>
  lineJob(
    () => createWorkerPorts(process.env, context),
    requeueToSqs(() => requireVariable(process.env, 'LINES_QUEUE_URL')),
    () => context.log,
  )(event, context),
);
