import type { Delivery } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';

/** GitHub can redeliver a webhook for three days. */
const retentionMs = 3 * 24 * 3_600_000;
/** A more recent attempt may still be in progress, or be a manual redelivery. */
const minAgeMs = 5 * 60_000;
/** Includes the original delivery. */
const maxAttempts = 4;
/** Maximum deliveries read and redeliveries requested per poll. */
const limits = { read: 1000, asked: 20 } as const;
/** These statuses reject the event itself, so a redelivery would fail too. */
const permanentStatuses: ReadonlySet<number> = new Set([400, 403, 413, 422]);

/**
 * Asks GitHub to redeliver events that never arrived. Attempts are counted from GitHub's delivery list, so no state is stored.
 * @param deadline epoch ms.
 * @returns the number of redeliveries requested.
 */
export async function redeliverFailedWebhooks(ports: Pick<Ports, 'codeHost' | 'clock'>, deadline: number): Promise<number> {
  const { deliveries } = ports.codeHost;
  if (!deliveries) return 0;
  const now = ports.clock.now();
  const events = new Map<string, Delivery[]>();
  let read = 0;
  for await (const delivery of deliveries.since(now - retentionMs)) {
    events.set(delivery.guid, [...(events.get(delivery.guid) ?? []), delivery]);
    if (++read >= limits.read || ports.clock.now() > deadline) break;
  }
  const lost = [...events.values()].filter((attempts) => needsRedelivery(attempts, now)).slice(0, limits.asked);
  let requested = 0;
  for (const [newest] of lost) {
    if (!newest || ports.clock.now() > deadline) break;
    await deliveries.redeliver(newest.id);
    requested += 1;
  }
  return requested;
}

/** `attempts` is sorted newest first. */
function needsRedelivery(attempts: readonly Delivery[], now: number): boolean {
  const [newest] = attempts;
  if (!newest || attempts.length >= maxAttempts || newest.at > now - minAgeMs) return false;
  return !attempts.some(succeeded) && !permanentStatuses.has(newest.status);
}

const succeeded = ({ status }: Delivery): boolean => status >= 200 && status < 300;
