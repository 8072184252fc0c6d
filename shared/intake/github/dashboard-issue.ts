import type { InboundEventOf } from '../../../events/inbound-event.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { issueItemOf } from '../../store/dashboard/issue-item.ts';
import { markDashboardDirty } from '../../store/dashboard/mark-dirty.ts';
import { issueKey } from '../../table/keys.ts';

/** Queues a dashboard refresh after the issue was edited, closed or removed. Only the stored issue number identifies the dashboard. */
export async function handleDashboardEvent(ports: Ports, event: InboundEventOf<'issues'>, repository: Repository): Promise<void> {
  const item = issueItemOf(await ports.table.get(issueKey(repository.id)));
  if (item?.number !== event.issue.number) return ports.log.info('ignored an issue that is not the dashboard', { intake: event.id });
  await markDashboardDirty(ports, repository);
}
