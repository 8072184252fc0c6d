import { oldestQuestionSeconds } from '../../shared/approvals/oldest-question.ts';
import { sweep } from '../../shared/run/sweep.ts';
import type { JobWorld } from '../../shared/run/world.ts';
import { askForScans } from '../../shared/scans/ask-for-scans.ts';

/** Wakes stalled or due runs, queues due scans, and asks the controller to poll for missed events. `scheduledAt` is in epoch ms. */
export async function tick(world: JobWorld, scheduledAt: number = world.clock.now()) {
  const swept = { ...(await sweep(world)), ...(await askForScans(world, scheduledAt)) };
  // infra/alarms.ts matches this log message.
  world.log.info('swept', { ...swept, oldestQuestionSeconds: await oldestQuestionSeconds(world) });
  // The controller polls GitHub after the sweep, so a slow GitHub cannot delay the schedule.
  await world.queues.control({ format: 3, look: 'lost', group: 'schedule' });
  return swept;
}
