/** The dashboard also goes out of date without a write, as when a freeze ends. It then stays in the sweep's index. */

import { waitKinds } from '../../model/run/status/environment-status.ts';
import type { DashboardData } from '../../render/dashboard/dashboard-data.ts';
import type { IssueItem } from '../../store/dashboard/issue-item.ts';
import { type DashboardPorts, markDashboardDirty } from '../../store/dashboard/mark-dirty.ts';
import { isoNow } from '../../time/timestamps.ts';

/** The earliest end of a wait. A run that is shown as running may move on at any moment, or may have just done so. */
export function outOfDateAt({ environments = [] }: DashboardData, clock: DashboardPorts['clock']): string | undefined {
  const waits = environments.flatMap(({ holds, next }) => [...holds, ...next.flatMap((run) => run.waits)]);
  if (waits.some(({ reason }) => waitKinds[reason] === 'running')) return isoNow(clock);
  // mutation-point: dashboard.out-of-date
  return waits.flatMap(({ until }) => until ?? []).sort()[0];
}

export async function markIfOutOfDate(ports: DashboardPorts, item: IssueItem | undefined): Promise<void> {
  if (item?.since !== undefined && item.since <= isoNow(ports.clock)) await markDashboardDirty(ports, item.repository);
}
