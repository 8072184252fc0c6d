import { dashboardMessage } from '../../../events/control/control-codec.ts';
import type { Repository } from '../../ports/code-host.ts';
import { always, type Condition, has, type Item } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { issueKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { isoTime } from '../../time/timestamps.ts';

/** The stored state of a dashboard issue (`DASH#<repository>` / `ISSUE`). Exists once the dashboard has been enabled. */
export interface IssueItem {
  readonly repository: Repository;
  /** Absent until the issue is created. */
  readonly number?: number;
  /** Set to a new token on every change. The writer clears it only if the token is unchanged after updating the issue. */
  readonly dirty?: string;
  /** When the issue became dirty or, without `dirty`, goes out of date (ISO 8601). The sweep queries by this and `status`. */
  readonly since?: string;
  readonly status?: 'unshown';
  /** When the current writer's claim expires, epoch ms. */
  readonly writing?: number;
  /** Time of the last update, epoch ms. `writes` counts the updates in `hour` (hours since the epoch). */
  readonly wroteAt?: number;
  readonly hour?: number;
  readonly writes?: number;
  /** Time of the newest processed entry in the issue's edit history, ISO 8601. */
  readonly looked?: string;
  /** Why the issue cannot be written. */
  readonly problem?: { readonly code: 'ISSUES_OFF'; readonly since: string };
  /** When the issue was updated to say that the dashboard is disabled, ISO 8601. */
  readonly off?: string;
  readonly version?: string;
}

export const issueItemOf = (item: Item | undefined): IssueItem | undefined => item as unknown as IssueItem | undefined;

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
