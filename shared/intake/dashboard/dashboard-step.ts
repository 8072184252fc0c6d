import type { DashboardMessage } from '../../../events/control-message.ts';
import { updateDashboardIssue } from '../../reporting/dashboard/update-issue.ts';
import type { Ports } from '../../runtime/ports.ts';
import { isActiveRequest, parseDashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { markDashboardDirty } from '../../store/dashboard/mark-dirty.ts';
import { dashboardPartition } from '../../table/keys.ts';
import { advanceDashboardRequest } from './request-step.ts';

/** Handles a dashboard queue message: updates the issue, or processes one request and schedules an update with its result. */
export async function dashboardStep(ports: Ports, { tick: sk, group }: DashboardMessage): Promise<void> {
  if (sk === undefined) return updateDashboardIssue(ports, group);
  await advanceDashboardRequest(ports, group, sk);
  const item = await ports.table.get({ pk: dashboardPartition(group), sk });
  const tick = item && parseDashboardRequest(item);
  if (tick?.status && !isActiveRequest(tick)) await markDashboardDirty(ports, { id: group });
}
