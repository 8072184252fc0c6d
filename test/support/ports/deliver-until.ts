import type { Queued } from './memory-queues.ts';
import type { Workbench } from './workbench.ts';

/** Delivers until the next message satisfies `stop`, and returns it undelivered. Undefined if the queues empty first. */
export async function deliverUntil(bench: Workbench, stop: (next: Queued) => boolean | Promise<boolean>): Promise<Queued | undefined> {
  for (let at = bench.queues.nextAt(); at !== undefined; at = bench.queues.nextAt()) {
    const due = Math.max(at, bench.clock.now());
    const next = bench.queues.waiting().find((one) => one.at <= due) as Queued;
    if (await stop(next)) return next;
    bench.clock.set(due);
    await bench.deliver(bench.queues.takeAt(0) as Queued);
  }
  return undefined;
}

/** Takes every message out of the queues, for a test that delivers them later. */
export function holdBack(bench: Workbench): Queued[] {
  const held: Queued[] = [];
  for (let at = bench.queues.nextAt(); at !== undefined; at = bench.queues.nextAt()) {
    if (at > bench.clock.now()) bench.clock.set(at);
    held.push(bench.queues.takeAt(0) as Queued);
  }
  return held;
}

/** Whether the state machine sent the message from this step. */
export const comesFrom = (message: Queued, step: string): boolean =>
  message.queue === 'control' && message.message.format === 2 && message.message.step === step;
