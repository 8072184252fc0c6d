/** The notifications that a receiver has not got, for `doctor`. */
import { z } from 'zod';
import { definedFields } from '../../../json/defined-fields.ts';
import { always, type Key } from '../../../ports/table.ts';
import type { BasePorts } from '../../../runtime/ports.ts';
import { undeliveredKey, undeliveredPrefix } from '../../../table/outbox-keys.ts';
import { write } from '../../../table/write.ts';
import { epochSeconds } from '../../../time/timestamps.ts';
import type { NotificationItem } from './notification.ts';

const undelivered = z.object({
  receiver: z.string(),
  topic: z.string(),
  run: z.string().optional(),
  why: z.string(),
  isFinal: z.boolean(),
  /** The time of the last attempt, epoch ms. */
  at: z.number(),
});
export type Undelivered = z.infer<typeof undelivered>;

export const undeliveredDays = 7;
const keptMs = undeliveredDays * 86_400_000;

const keyOf = ({ repository, pk }: NotificationItem, receiver: string): Key =>
  undeliveredKey(repository.id, pk, receiver);

export async function recordUndelivered(
  ports: BasePorts,
  item: NotificationItem,
  failure: Pick<Undelivered, 'receiver' | 'why' | 'isFinal'>,
): Promise<void> {
  const at = ports.clock.now();
  const put = {
    format: 1,
    ...failure,
    topic: item.topic,
    ...definedFields({ run: item.run }),
    at,
    ttl: epochSeconds(at + keptMs),
  };
  await write(ports, keyOf(item, failure.receiver), { put }, always);
}

export async function clearUndelivered(ports: BasePorts, item: NotificationItem, receiver: string): Promise<void> {
  await write(ports, keyOf(item, receiver), { delete: true }, always);
}

/** Newest first. A store may keep an item past its expiry. */
export async function listUndelivered(
  { table, clock }: Pick<BasePorts, 'table' | 'clock'>,
  repository: string,
): Promise<Undelivered[]> {
  const items = await table.query(undeliveredKey(repository).pk, undeliveredPrefix);
  return items
    .flatMap((item) => undelivered.safeParse(item).data ?? [])
    .filter(({ at }) => at > clock.now() - keptMs)
    .sort((a, b) => b.at - a.at);
}
