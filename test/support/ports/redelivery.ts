import type { MemoryQueues, Queued } from './memory-queues.ts';

export type ReceivedMessage = Queued & { readonly received?: number; readonly dead?: true };

/** `maxReceiveCount`, as in the template. */
export const receives = { control: 10, lines: 5 } as const;

/** SQS keeps a message invisible for twelve hours at most. */
const longest = 43_200;

/** Requeues a failed message after `seconds`, or dead-letters it with a new receive count. */
export function retryOrDeadLetter(
  queues: Pick<MemoryQueues, 'deliver'>,
  mail: ReceivedMessage,
  received: number,
  seconds: number,
): void {
  if (!mail.dead && received >= receives[mail.queue])
    queues.deliver({ ...mail, received: 0, dead: true } as ReceivedMessage);
  else queues.deliver({ ...mail, received } as ReceivedMessage, Math.min(longest, Math.max(0, Math.ceil(seconds))));
}
