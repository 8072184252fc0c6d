import { controlHeader } from '../../../events/control/control-codec.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { isoTime } from '../../time/timestamps.ts';
import { isOverdue, parseScanSchedule, scanStatus, slotAt } from './schedule.ts';

/** A schedule event delayed by more than this is dropped, because the next event covers it. */
const scheduleIntervalMs = 15 * 60_000;

export interface ScanCounts {
  /** Number of environments queued for a scan. */
  readonly scans: number;
  /** Number of environments without a recently completed scan. */
  readonly scansOverdue: number;
}

/**
 * Queues due scans for the controller, since the schedule function cannot read policies. Returns undefined if no environment has scans
 * enabled.
 * @param scheduledAt epoch ms. Duplicate events have the same time and so produce the same run ids.
 */
export async function queueDueScans(
  ports: Pick<BasePorts, 'table' | 'queues' | 'clock' | 'log'>,
  scheduledAt: number,
): Promise<ScanCounts | undefined> {
  const now = ports.clock.now();
  const items = (await ports.table.list({ index: 'due', partition: scanStatus })).map(parseScanSchedule);
  if (items.length === 0) return undefined;
  const due = items.filter(({ next }) => Date.parse(next) <= scheduledAt);
  const late = now - scheduledAt > scheduleIntervalMs;
  if (late)
    ports.log.warn('skipped scans: the schedule event arrived too late', {
      scheduledAt: isoTime(scheduledAt),
    });
  else
    for (const item of due)
      await ports.queues.control({
        ...controlHeader.scan,
        environment: item.environment,
        slot: slotAt(item, scheduledAt),
        group: item.repository.id,
      });
  return { scans: late ? 0 : due.length, scansOverdue: items.filter((item) => isOverdue(item, now)).length };
}
