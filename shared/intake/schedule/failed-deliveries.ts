import type { Delivery } from '../../ports/code-host.ts';
import { always } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { deliveriesKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { isoTime } from '../../time/timestamps.ts';

/** GitHub can redeliver a webhook for three days. */
const retentionMs = 3 * 24 * 3_600_000;
/** A more recent attempt may still be in progress, or be a manual redelivery. */
const minAgeMs = 5 * 60_000;
/** GitHub can list a delivery late, so each poll reads this much of the previous one's time again. */
const overlapMs = 30 * 60_000;
/** Includes the original delivery. */
const maxAttempts = 4;
/** Maximum deliveries read and redeliveries requested per poll. */
const limits = { read: 20_000, asked: 20 } as const;
/** These statuses reject the event itself, so a redelivery would fail too. */
const permanentStatuses: ReadonlySet<number> = new Set([400, 403, 413, 422]);

/** The actions that can start work, for events that mostly report other apps' checks or cosmetic changes. */
const usefulActions: Readonly<Record<string, readonly string[]>> = {
  check_run: ['rerequested', 'requested_action'],
  check_suite: ['rerequested'],
  issue_comment: ['created'],
  issues: ['edited', 'closed', 'deleted', 'transferred', 'unlabeled'],
  merge_group: ['checks_requested'],
  pull_request: ['opened', 'reopened', 'synchronize', 'closed', 'edited'],
  // A run that waits for a status reads it from GitHub at the next sweep.
  status: [],
};

/**
 * Asks GitHub to redeliver events that never arrived. Reads back to a stored time, which stays before every event that may need another
 * attempt, so attempts can be counted from GitHub's list.
 * @param deadline epoch ms.
 * @returns the number of redeliveries requested.
 */
export async function redeliverFailedWebhooks(ports: Ports, deadline: number): Promise<number> {
  const { deliveries } = ports.codeHost;
  if (!deliveries) return 0;
  const now = ports.clock.now();
  const stored = Number((await ports.table.get(deliveriesKey))?.['from'] ?? 0);
  const useful: Delivery[] = [];
  let read = 0;
  for await (const delivery of deliveries.since(Math.max(stored, now - retentionMs))) {
    if (usefulActions[delivery.event ?? '']?.includes(delivery.action ?? '') !== false) useful.push(delivery);
    if (++read < limits.read && ports.clock.now() <= deadline) continue;
    ports.log.warn('stopped reading webhook deliveries: there are too many', { read, reached: isoTime(delivery.at) });
    break;
  }
  const lost = [...Map.groupBy(useful, ({ guid }) => guid).values()].filter(isLost);
  const from = lost.reduce((oldest, attempts) => Math.min(oldest, attempts.at(-1)?.at ?? oldest), now - overlapMs);
  await write(ports, deliveriesKey, { put: { format: 1, from } }, always);
  const due = lost.flatMap(([newest]) => (newest && newest.at <= now - minAgeMs ? [newest] : []));
  // Comparing state recovers pushes and pull requests too, and deployments can be many. Only a redelivery recovers a command or a click.
  const asked = due.toSorted((a, b) => Number(canWait(a)) - Number(canWait(b))).slice(0, limits.asked);
  for (const { id } of asked) await deliveries.redeliver(id);
  return asked.length;
}

const canWait = ({ event }: Delivery): boolean => ['push', 'pull_request', 'deployment_status'].includes(event ?? '');

/** `attempts` is sorted newest first. If the first attempt is before the stored time, an earlier poll has finished with the event. */
function isLost(attempts: readonly Delivery[]): boolean {
  const [newest] = attempts;
  if (!newest || attempts.length >= maxAttempts || attempts.at(-1)?.redelivery) return false;
  return !attempts.some(succeeded) && !permanentStatuses.has(newest.status);
}

const succeeded = ({ status }: Delivery): boolean => status >= 200 && status < 300;
