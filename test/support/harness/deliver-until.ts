import type { Queued } from '../ports/memory-queues.ts';
import type { Harness } from './harness.ts';

/** Delivers until the next message satisfies `stop`, and returns it undelivered. Undefined if the queues empty first. */
export async function deliverUntil(
  harness: Harness,
  stop: (next: Queued) => boolean | Promise<boolean>,
): Promise<Queued | undefined> {
  for (let at = harness.queues.nextAt(); at !== undefined; at = harness.queues.nextAt()) {
    const due = Math.max(at, harness.clock.now());
    const next = harness.queues.waiting().find((one) => one.at <= due) as Queued;
    if (await stop(next)) return next;
    harness.clock.set(due);
    await harness.deliver(harness.queues.takeAt(0) as Queued);
  }
  return undefined;
}

/** Lets `ms` pass, and delivers each message when it is due. */
export async function pass(harness: Pick<Harness, 'queues' | 'clock' | 'deliver'>, ms: number): Promise<void> {
  const { queues, clock } = harness;
  const end = clock.now() + ms;
  for (let at = queues.nextAt(); at !== undefined && at <= end; at = queues.nextAt()) {
    clock.set(Math.max(at, clock.now()));
    const next = queues.take();
    if (next) await harness.deliver(next);
  }
  clock.set(Math.max(end, clock.now()));
}

/** Takes every message out of the queues, for a test that delivers them later. */
export function holdBack(harness: Harness): Queued[] {
  const held: Queued[] = [];
  for (let at = harness.queues.nextAt(); at !== undefined; at = harness.queues.nextAt()) {
    if (at > harness.clock.now()) harness.clock.set(at);
    held.push(harness.queues.takeAt(0) as Queued);
  }
  return held;
}

/** Whether the state machine sent the message from this step. */
export const comesFrom = (message: Queued, step: string): boolean =>
  message.queue === 'control' && message.message.format === 2 && message.message.step === step;
