import type { IntakeOf } from '../../events/intake.ts';
import { issueItemOf } from '../dashboard/issue-item.ts';
import { markDashboard } from '../dashboard/mark.ts';
import type { Repository } from '../ports/code-host.ts';
import type { ControlWorld } from '../run/world.ts';
import { issueKey } from '../table/keys.ts';

/** Queues a dashboard refresh after the issue was edited, closed or removed. Only the stored issue number identifies the dashboard. */
export async function dashboardIssue(world: ControlWorld, intake: IntakeOf<'issues'>, repository: Repository): Promise<void> {
  const item = issueItemOf(await world.table.get(issueKey(repository.id)));
  if (item?.number !== intake.issue.number) return world.log.info('ignored an issue that is not the dashboard', { intake: intake.id });
  await markDashboard(world, repository);
}
