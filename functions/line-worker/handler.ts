import type { SQSEvent } from 'aws-lambda';
import { lambdaHandler } from '../runtime/chain.ts';
import { createWorkerPorts } from '../runtime/ports.ts';
import { readHistory } from '../runtime/read-history.ts';
import { requeueToSqs } from '../runtime/requeue.ts';
import { requireVariable } from '../runtime/variable.ts';
import { lineJob } from './job.ts';

/** Consumes the lines queue. Each message is one line of one run. */
export const handler = lambdaHandler((event: SQSEvent, context) =>
  lineJob(
    async () => ({ ...(await createWorkerPorts(process.env, context)), readHistory }),
    requeueToSqs(() => requireVariable(process.env, 'LINES_QUEUE_URL')),
    () => context.log,
  )(event, context),
);
