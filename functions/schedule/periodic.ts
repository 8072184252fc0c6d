import { controlHeader } from '../../events/control/control-codec.ts';
import { together } from '../../shared/async/together.ts';
import { sweep } from '../../shared/dispatch/sweep.ts';
import type { BasePorts } from '../../shared/runtime/ports.ts';
import { oldestApprovalRequestSeconds } from '../../shared/store/approvals/oldest-request.ts';
import { queueDueScans } from '../../shared/store/scans/queue-due-scans.ts';

/**
 * Asks the controller to look for missed events, wakes stalled or due runs, and queues due scans. A part that fails does not stop the others:
 * its error is thrown once they have finished. `scheduledAt` is in epoch ms.
 */
export async function runPeriodicTasks(ports: BasePorts, scheduledAt: number = ports.clock.now()) {
  const [, woken, scans, oldestRequestSeconds] = await together([
    ports.queues.control(controlHeader.missedEvents),
    sweep(ports),
    queueDueScans(ports, scheduledAt),
    oldestApprovalRequestSeconds(ports),
  ]);
  const swept = { ...woken, ...scans };
  // infra/constructs/alarms.ts matches this log message.
  ports.log.info('swept', { ...swept, oldestQuestionSeconds: oldestRequestSeconds });
  return swept;
}
