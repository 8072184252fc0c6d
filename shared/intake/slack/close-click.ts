import { equal } from '../../ports/table.ts';
import { deliveryKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';

/** Marks a click as processed and removes it from the sweep's index. */
export async function closeClick(ports: Writer, id: string, status: 'done' | 'died'): Promise<void> {
  await write(ports, deliveryKey(id), { set: { status }, remove: ['since'] }, equal('status', 'recorded'));
}
