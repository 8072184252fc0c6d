import type { JobWorld } from '../run/world.ts';
import { isOverdue, scanItemOf, scanStatus, slotAt } from './scan-item.ts';

/** A schedule event delayed by more than this is dropped, because the next event covers it. */
export const lookInterval = 15 * 60_000;

export interface AskedScans {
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
export async function askForScans(world: Pick<JobWorld, 'table' | 'queues' | 'clock' | 'log'>, scheduledAt: number): Promise<AskedScans | undefined> {
  const now = world.clock.now();
  const items = (await world.table.list({ index: 'due', partition: scanStatus })).map(scanItemOf);
  if (items.length === 0) return undefined;
  const due = items.filter(({ next }) => Date.parse(next) <= scheduledAt);
  const late = now - scheduledAt > lookInterval;
  if (late) world.log.warn('skipped scans: the schedule event arrived too late', { scheduledAt: new Date(scheduledAt).toISOString() });
  else
    for (const item of due)
      await world.queues.control({ format: 6, look: 'scan', environment: item.environment, slot: slotAt(item, scheduledAt), group: item.repository.id });
  return { scans: late ? 0 : due.length, scansOverdue: items.filter((item) => isOverdue(item, now)).length };
}
