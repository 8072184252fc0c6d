import { dashboardMessage } from '../../../events/control/control-codec.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { openRequestStatus } from '../../store/dashboard/codec.ts';
import { isoTime } from '../../time/timestamps.ts';

/** Requeues dashboard updates and requests that have been stalled since `before` (epoch ms). */
export async function sweepDashboards(
  { table, queues }: Pick<BasePorts, 'table' | 'queues'>,
  before: number,
): Promise<{ readonly dashboards?: number }> {
  const listStalled = async (status: string) =>
    table.list({ index: 'due', partition: status, atMost: isoTime(before) });
  const [unshown, requests] = [await listStalled('unshown'), await listStalled(openRequestStatus)];
  for (const { id } of unshown) await queues.control(dashboardMessage(String(id)));
  for (const { sk, repository } of requests) await queues.control(dashboardMessage(String(repository), sk));
  const dashboards = unshown.length + requests.length;
  return dashboards === 0 ? {} : { dashboards };
}
