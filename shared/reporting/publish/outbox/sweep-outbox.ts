import type { BasePorts } from '../../../runtime/ports.ts';
import { isoNow } from '../../../time/timestamps.ts';
import { type OutboxItem, queueSend, unsent } from './outbox.ts';

/** GitHub allows 80 content-creating requests a minute, and new runs need some of them. */
const sendsPerMinute = 40;
const maxDelaySeconds = 600;

/** Queues every outbox item that is due, oldest first and spread over time. */
export async function sweepOutbox(
  ports: Pick<BasePorts, 'table' | 'queues' | 'clock'>,
): Promise<{ readonly unsent?: number }> {
  const query = { index: 'due', partition: unsent, atMost: isoNow(ports.clock) } as const;
  const items = (await ports.table.list(query)) as unknown as OutboxItem[];
  for (const [at, item] of items.entries())
    await queueSend(ports, item, item.repository.id, Math.min(Math.floor(at / sendsPerMinute) * 60, maxDelaySeconds));
  return items.length === 0 ? {} : { unsent: items.length };
}
