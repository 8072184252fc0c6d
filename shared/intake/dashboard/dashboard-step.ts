import { requestKeyOf } from '../../../events/control/control-codec.ts';
import type { DashboardMessage } from '../../../events/control/control-message.ts';
import { finishDashboardRequest } from '../../reporting/dashboard/finish-request.ts';
import { updateDashboardIssue } from '../../reporting/dashboard/update-issue.ts';
import type { Ports } from '../../runtime/ports.ts';
import { parseDashboardRequest } from '../../store/dashboard/codec.ts';
import { type DashboardRequest, isActiveRequest } from '../../store/dashboard/dashboard-request.ts';
import { markDashboardDirty } from '../../store/dashboard/issue-item.ts';
import { dashboardPartition } from '../../table/keys.ts';
import { processDashboardRequest } from './process-request.ts';

/** Handles a dashboard queue message: updates the issue, or processes one request and schedules an update with its result. */
export async function dashboardStep(ports: Ports, message: DashboardMessage): Promise<void> {
  const { group } = message;
  const sk = requestKeyOf(message);
  if (sk === undefined) return updateDashboardIssue(ports, group);
  await advanceDashboardRequest(ports, group, sk);
  const item = await ports.table.get({ pk: dashboardPartition(group), sk });
  const request = item && parseDashboardRequest(item);
  if (request?.status && !isActiveRequest(request)) await markDashboardDirty(ports, { id: group });
}

/** Processes a new request, or updates one from its run's state. Idempotent. @param sk the request item's sort key. */
async function advanceDashboardRequest(ports: Ports, repository: string, sk: string): Promise<void> {
  const item = await ports.table.get({ pk: dashboardPartition(repository), sk });
  if (!item) return ports.log.warn('queue message refers to an unknown dashboard request', { repository, tick: sk });
  const request: DashboardRequest = parseDashboardRequest(item);
  // mutation-point: dashboard.process-once
  if (request.state === 'asked') return processDashboardRequest(ports, request, sk);
  if (request.started !== undefined && (isActiveRequest(request) || request.say === undefined))
    return finishDashboardRequest(ports, request);
}
