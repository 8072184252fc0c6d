import type { Delivery } from '../ports/code-host.ts';
import type { ControlWorld } from '../run/world.ts';

/** GitHub can redeliver a webhook for three days. */
const oldest = 3 * 24 * 3_600_000;
/** A more recent attempt may still be in progress, or be a manual redelivery. */
const patience = 5 * 60_000;
/** Includes the original delivery. */
const mostAttempts = 4;
/** Maximum deliveries read and redeliveries requested per poll. */
const most = { read: 1000, asked: 20 } as const;
/** These statuses reject the event itself, so a redelivery would fail too. */
const refusals: ReadonlySet<number> = new Set([400, 403, 413, 422]);

/**
 * Asks GitHub to redeliver events that never arrived. Attempts are counted from GitHub's delivery list, so no state is stored.
 * @param deadline epoch ms.
 * @returns the number of redeliveries requested.
 */
export async function askForFailedDeliveries(world: ControlWorld, until: number): Promise<number> {
  const { deliveries } = world.codeHost;
  if (!deliveries) return 0;
  const now = world.clock.now();
  const events = new Map<string, Delivery[]>();
  let read = 0;
  for await (const delivery of deliveries.since(now - oldest)) {
    events.set(delivery.guid, [...(events.get(delivery.guid) ?? []), delivery]);
    if (++read >= most.read || world.clock.now() > until) break;
  }
  const lost = [...events.values()].filter((attempts) => isLost(attempts, now)).slice(0, most.asked);
  let asked = 0;
  for (const [newest] of lost) {
    if (!newest || world.clock.now() > until) break;
    await deliveries.again(newest.id);
    asked += 1;
  }
  return asked;
}

/** `attempts` is sorted newest first. */
function isLost(attempts: readonly Delivery[], now: number): boolean {
  const [newest] = attempts;
  if (!newest || attempts.length >= mostAttempts || newest.at > now - patience) return false;
  return !attempts.some(arrived) && !refusals.has(newest.status);
}

const arrived = ({ status }: Delivery): boolean => status >= 200 && status < 300;
