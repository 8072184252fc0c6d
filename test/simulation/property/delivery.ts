/** Delivers messages in any order, with duplicates and stalls. */
import type { Queued } from '../../support/ports/memory-queues.ts';
import type { PropertyState } from './state.ts';

/** In seconds: six times the function timeout. */
const visibilityTimeout = 12;

/** Delivers one message. If the function stalls, the message is redelivered after the visibility timeout. */
async function deliverOne(stage: PropertyState, message: Queued, twice = false): Promise<void> {
  const { harness } = stage;
  stage.deliveries += 1;
  const frozen = harness.fates.frozen();
  const work = twice
    ? Promise.all([stage.deliver(message), stage.deliver({ ...message })]).then(() => undefined)
    : stage.deliver(message);
  const stood = await Promise.race([work.then(() => false), frozen.then(() => true)]);
  if (!stood) return;
  stage.marks.add('frozen');
  stage.stalled.push(work);
  harness.queues.deliver(message, visibilityTimeout);
}

/** Delivers the due message selected by `pick`. Returns false if only held messages remain. */
export async function deliverNext(stage: PropertyState, pick = 0, twice = false): Promise<boolean> {
  const { clock, queues } = stage.harness;
  const isHeld = ({ message }: Queued) => 'run' in message && stage.held.has(message.run);
  const free = queues.waiting().filter((one) => !isHeld(one));
  if (free.length === 0) return false;
  const next = Math.min(...free.map((one) => one.at));
  if (next > clock.now()) clock.set(next);
  const visible = queues.waiting().filter((one) => one.at <= clock.now());
  const ready = visible.flatMap((one, index) => (isHeld(one) ? [] : [index]));
  const message = queues.takeAt(ready[pick % ready.length] as number) as Queued;
  if (twice) stage.marks.add('duplicate');
  await deliverOne(stage, message, twice);
  return true;
}

/** Turns a livelock into a failure. */
const maxDeliveries = 4_000;

/** Drains the queues. @throws Error if they never empty (I11). */
export async function quiet(stage: PropertyState): Promise<void> {
  for (let count = 0; await deliverNext(stage); count += 1) {
    if (count > maxDeliveries)
      throw new Error(
        `I11: the queues are not empty after ${maxDeliveries} deliveries: ${JSON.stringify(stage.harness.queues.waiting().slice(0, 3))}`,
      );
  }
}

export async function resumeStalled(stage: PropertyState): Promise<void> {
  stage.harness.fates.thaw();
  await Promise.all(stage.stalled.splice(0));
}
