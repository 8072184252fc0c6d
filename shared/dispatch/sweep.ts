import { controlFormat } from '../../events/control/control-format.ts';
import { runIdOfItem } from '../model/run/run-codec.ts';
import { maxQueueDelaySeconds } from '../ports/queue.ts';
import type { Item } from '../ports/table.ts';
import { sweepDashboards } from '../reporting/dashboard/sweep-dashboards.ts';
import { sweepOutbox } from '../reporting/publish/outbox/sweep-outbox.ts';
import type { WorkerPorts } from '../runtime/ports.ts';
import { isStageItem } from '../store/promotion/stage.ts';
import { isText } from '../table/damaged.ts';
import { isoTime, secondsUntil } from '../time/timestamps.ts';

/** Numbers of items woken. `still` counts stalled events and runs. */
export interface SweepCounts {
  readonly still: number;
  readonly due: number;
  /** Runs waiting for approval. */
  readonly parked: number;
  /** Outdated dashboards and unprocessed dashboard requests. */
  readonly dashboards?: number;
  /** Checks and comments that GitHub has not accepted yet. */
  readonly unsent?: number;
}

/** Waking too early is harmless, because every step is idempotent. */
const stalledAfterMs = 60_000;

/**
 * Queues a control step for stalled events and runs, runs whose timer is due, and runs waiting for approval (P2). Reads only the eventually
 * consistent index and writes no item; each step re-reads the real state. The first error is thrown after every part has had its turn.
 */
export async function sweep(ports: Pick<WorkerPorts, 'table' | 'queues' | 'clock'>): Promise<SweepCounts> {
  const now = ports.clock.now();
  const errors: unknown[] = [];
  const carryOn = <T>(part: Promise<T>): Promise<T | undefined> =>
    part.catch((error: unknown) => void errors.push(error));
  const wake = async (status: string, before?: number): Promise<number> =>
    (await carryOn(queueListed(status, before))) ?? 0;
  const queueListed = async (status: string, before?: number): Promise<number> => {
    // A soak that ends before the next sweep gets a delayed message, so that it ends on time (P14).
    const ahead = status === 'waiting' ? maxQueueDelaySeconds * 1000 : 0;
    const listed = await ports.table.list({
      index: 'due',
      partition: status,
      ...(before === undefined ? {} : { atMost: isoTime(before + ahead) }),
    });
    const delayOf = (item: Item): number =>
      ahead > 0 ? Math.max(0, secondsUntil(Date.parse(item['since'] as string), now)) : 0;
    const items = listed.filter((item) => isStageItem(item) || delayOf(item) === 0);
    for (const item of items)
      await ports.queues.control({ format: controlFormat.wake, run: idOf(item), group: groupOf(item) }, delayOf(item));
    return items.length;
  };
  // mutation-point: sweep.stalled
  const still = (await wake('recorded', now - stalledAfterMs)) + (await wake('open', now - stalledAfterMs));
  const due =
    (await wake('waiting', now)) +
    (await wake('failed', now)) +
    (await wake('untold', now)) +
    (await wake('deploying', now));
  // Wake all of them: only a run's own step can detect a missed decision, stop or expiry.
  // mutation-point: sweep.awaiting
  const parked = await wake('awaiting');
  const others = {
    ...(await carryOn(sweepDashboards(ports, now - stalledAfterMs))),
    ...(await carryOn(sweepOutbox(ports))),
  };
  if (errors.length > 0) throw errors[0];
  return { still, due, parked, ...others };
}

/** A run's own `id` may be damaged. Commands, clicks and stages have ids that their keys do not hold as they are. */
const idOf = (item: Item): string => (item['item'] !== 'run' && isText(item['id']) ? item['id'] : runIdOfItem(item));

/** A damaged item may name no repository. It is woken all the same, so that its step reports it. */
function groupOf(item: Item): string {
  const id = (item['repository'] as { id?: unknown } | null | undefined)?.id;
  return isText(id) ? id : 'damaged';
}
