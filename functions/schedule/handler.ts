import { lambdaHandler } from '../chain.ts';
import { jobWorld } from '../worlds.ts';
import { night } from './night.ts';
import { scheduledTime } from './scheduled-time.ts';
import { tick } from './tick.ts';

/** The 15-minute schedule sends `scheduledAt` (ISO 8601). The nightly schedule sends `tick: 'clean-up'`. */
interface Tick {
  readonly tick?: string;
  readonly scheduledAt?: string;
}

/** Invoked by EventBridge Scheduler every 15 minutes and once a night. */
export const handler = lambdaHandler(async (event: Tick | undefined, context) =>
  event?.tick === 'clean-up' ? night(jobWorld(process.env, context)) : tick(jobWorld(process.env, context), scheduledTime(event?.scheduledAt)),
);
