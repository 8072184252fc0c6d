import { controlFormat } from '../../events/control-format.ts';
import { sweep } from '../../shared/dispatch/sweep.ts';
import type { BasePorts } from '../../shared/runtime/ports.ts';
import { oldestApprovalRequestSeconds } from '../../shared/store/approvals/oldest-request.ts';
import { queueDueScans } from '../../shared/store/scans/queue-due-scans.ts';

/** Wakes stalled or due runs, queues due scans, and asks the controller to poll for missed events. `scheduledAt` is in epoch ms. */
export async function runPeriodicTasks(ports: BasePorts, scheduledAt: number = ports.clock.now()) {
  const swept = { ...(await sweep(ports)), ...(await queueDueScans(ports, scheduledAt)) };
  // infra/constructs/alarms.ts matches this log message.
  ports.log.info('swept', { ...swept, oldestQuestionSeconds: await oldestApprovalRequestSeconds(ports) });
  // The controller polls GitHub after the sweep, so a slow GitHub cannot delay the schedule.
  await ports.queues.control({ format: controlFormat.missedEvents, look: 'lost', group: 'schedule' });
  return swept;
}
