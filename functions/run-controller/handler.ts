import type { SQSEvent } from 'aws-lambda';
import { lambdaHandler } from '../chain.ts';
import { toSqs } from '../hand-back.ts';
import { variable } from '../variable.ts';
import { controlWorld } from '../worlds.ts';
import { controlJob } from './job.ts';

/** Consumes the control queue. Each message triggers one control step, such as preparing or finalizing a run. */
export const handler = lambdaHandler((event: SQSEvent, context) =>
  controlJob(
    () => controlWorld(process.env, context),
    toSqs(() => variable(process.env, 'CONTROL_QUEUE_URL')),
    () => context.log,
  )(event, context),
);
