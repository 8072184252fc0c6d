import { lambdaHandler } from '../runtime/chain.ts';
import { createBasePorts } from '../runtime/ports.ts';
import { requestNightlyCleanup } from './nightly.ts';
import { runPeriodicTasks } from './periodic.ts';
import { scheduledTime } from './scheduled-time.ts';

/** The 15-minute schedule sends `scheduledAt` (ISO 8601). The nightly schedule sends `tick: 'clean-up'`. */
interface ScheduleEvent {
  readonly tick?: string;
  readonly scheduledAt?: string;
}

/** Invoked by EventBridge Scheduler every 15 minutes and once a night. */
export const handler = lambdaHandler(async (event: ScheduleEvent | undefined, context) =>
  event?.tick === 'clean-up'
    ? requestNightlyCleanup(createBasePorts(process.env, context))
    : runPeriodicTasks(createBasePorts(process.env, context), scheduledTime(event?.scheduledAt)),
);
