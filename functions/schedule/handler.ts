import { lambdaHandler } from '../runtime/chain.ts';
import { createBasePorts } from '../runtime/ports.ts';
import { requestNightlyCleanup } from './nightly.ts';
import { runPeriodicTasks } from './periodic.ts';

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

/** Returns the scheduled time in epoch ms. Manual invocations and older templates send none, and the caller then uses the current time. */
function scheduledTime(text: string | undefined): number | undefined {
  const at = text === undefined ? Number.NaN : Date.parse(text);
  return Number.isNaN(at) ? undefined : at;
}
