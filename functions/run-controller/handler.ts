import type { SQSEvent } from 'aws-lambda';
import { lambdaHandler } from '../runtime/chain.ts';
import { createControllerPorts } from '../runtime/ports.ts';
import { requeueToSqs } from '../runtime/requeue.ts';
import { requireVariable } from '../runtime/variable.ts';
import { controlJob } from './job.ts';

/** Consumes the control queue. Each message triggers one control step, such as preparing or finalizing a run. */
export const handler = lambdaHandler((event: SQSEvent, context) =>
  controlJob(
    () => createControllerPorts(process.env, context),
    requeueToSqs(() => requireVariable(process.env, 'CONTROL_QUEUE_URL')),
    () => context.log,
  )(event, context),
);
