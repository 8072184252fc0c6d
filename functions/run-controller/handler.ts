import type { SQSEvent } from 'aws-lambda';
import { lambdaHandler } from '../chain.ts';
import { requeueToSqs } from '../hand-back.ts';
import { requireVariable } from '../variable.ts';
import { createControllerPorts } from '../worlds.ts';
import { controlJob } from './job.ts';

/** Consumes the control queue. Each message triggers one control step, such as preparing or finalizing a run. */
export const handler = lambdaHandler((event: SQSEvent, context) =>
  controlJob(
    () => createControllerPorts(process.env, context),
    requeueToSqs(() => requireVariable(process.env, 'CONTROL_QUEUE_URL')),
    () => context.log,
  )(event, context),
);
