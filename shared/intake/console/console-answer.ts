import type { ConsoleAnswer } from '../../../events/console-request.ts';
import { equal } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { deliveryKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';

/** Stores the first answer for the waiting console, and removes the request from the sweep's index. */
export async function answerConsoleRequest(
  ports: Writer,
  id: string,
  status: 'done' | 'died',
  answer: ConsoleAnswer,
): Promise<void> {
  await write(ports, deliveryKey(id), { set: { status, answer }, remove: ['since'] }, equal('status', 'recorded'));
}

export async function giveUpConsoleRequest(ports: Writer & Pick<BasePorts, 'log'>, id: string): Promise<void> {
  ports.log.error('console request was dead-lettered', { delivery: id });
  const message = 'Lockkeeper could not finish this request.';
  const problem = { code: 'INTERNAL', message, hint: 'Reload the page to see whether it took effect.' };
  await answerConsoleRequest(ports, id, 'died', { problem });
}
