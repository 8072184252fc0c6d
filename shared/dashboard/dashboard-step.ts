import type { DashboardMessage } from '../../events/control-message.ts';
import type { Ports } from '../run/world.ts';
import { dashboardPartition } from '../table/keys.ts';
import { advanceDashboardRequest } from '../ticks/tick-step.ts';
import { markDashboardDirty } from './mark.ts';
import { updateDashboardIssue } from './show.ts';
import { isActiveRequest, parseDashboardRequest } from './tick.ts';

/** Handles a dashboard queue message: updates the issue, or processes one request and schedules an update with its result. */
export async function dashboardStep(ports: Ports, { tick: sk, group }: DashboardMessage): Promise<void> {
  if (sk === undefined) return updateDashboardIssue(ports, group);
  await advanceDashboardRequest(ports, group, sk);
  const item = await ports.table.get({ pk: dashboardPartition(group), sk });
  const tick = item && parseDashboardRequest(item);
  if (tick?.status && !isActiveRequest(tick)) await markDashboardDirty(ports, { id: group });
}
