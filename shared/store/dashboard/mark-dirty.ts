import { dashboardMessage } from '../../../events/control/control-codec.ts';
import type { Repository } from '../../ports/code-host.ts';
import { always, type Condition, has } from '../../ports/condition.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { issueKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { isoTime } from '../../time/timestamps.ts';
import { issueItemOf } from './issue-item.ts';

export type DashboardPorts = Pick<BasePorts, 'table' | 'queues' | 'ids' | 'clock'>;

/** How long to batch changes before updating the issue. */
export const debounceSeconds = 3;

/** After this long the queued message may be lost. Sending a duplicate is harmless. */
const resendAfterMs = 15_000;

/**
 * Marks the issue as out of date and queues an update, unless one was queued recently. The message is skipped only if the write finds the
 * issue still dirty, since a writer may have just finished. After a crash between the write and the message, a later call or the sweep sends
 * it.
 */
export async function markDashboardDirty(
  ports: DashboardPorts,
  repository: Repository | Pick<Repository, 'id'>,
): Promise<void> {
  const key = issueKey(repository.id);
  const now = ports.clock.now();
  const before = issueItemOf(await ports.table.get(key));
  const since = before?.dirty === undefined ? undefined : before.since;
  const named = { format: 1, ...('owner' in repository ? { repository } : {}), id: repository.id, status: 'unshown' };
  const mark = (since: string, when: Condition) =>
    write(ports, key, (dirty) => ({ set: { ...named, dirty, since } }), when);
  if (since !== undefined && now - Date.parse(since) < resendAfterMs && (await mark(since, has('dirty'))).won) return;
  await mark(since ?? isoTime(now), always);
  await ports.queues.control(dashboardMessage(repository.id), debounceSeconds);
}

/** Queues a final update saying that the dashboard is disabled, if an issue exists. */
export async function markDashboardDisabled(ports: DashboardPorts, repository: Repository): Promise<void> {
  const item = issueItemOf(await ports.table.get(issueKey(repository.id)));
  if (item?.number !== undefined && item.off === undefined) await markDashboardDirty(ports, repository);
}

export async function markDirtyIfExists(ports: DashboardPorts, repository: string): Promise<void> {
  if (await ports.table.get(issueKey(repository))) await markDashboardDirty(ports, { id: repository });
}
