import { finishDashboardRequest } from '../../reporting/dashboard/finish-request.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type DashboardRequest, isActiveRequest, parseDashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { dashboardPartition } from '../../table/keys.ts';
import { processDashboardRequest } from './process-request.ts';

/** Processes a new request, or updates one from its run's state. Idempotent. @param sk the request item's sort key. */
export async function advanceDashboardRequest(ports: Ports, repository: string, sk: string): Promise<void> {
  const item = await ports.table.get({ pk: dashboardPartition(repository), sk });
  if (!item) return ports.log.warn('queue message refers to an unknown dashboard request', { repository, tick: sk });
  const request: DashboardRequest = parseDashboardRequest(item);
  // mutation-point: dashboard.process-once
  if (request.state === 'asked') return processDashboardRequest(ports, request, sk);
  if (request.started !== undefined && (isActiveRequest(request) || request.say === undefined)) return finishDashboardRequest(ports, request);
}
