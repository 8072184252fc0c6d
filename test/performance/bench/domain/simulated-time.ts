import type { Harness } from '../../../support/harness/harness.ts';
import type { Queued } from '../../../support/ports/memory-queues.ts';

/** Simulated timers, earliest first. */
export interface Waits {
  /** Resolves after `ms` of simulated time. */
  wait(ms: number): Promise<void>;
  /** When the next timer fires, epoch ms, if there is one. */
  nextAt(): number | undefined;
  /** Fires the next timer. */
  endNext(): void;
}

export function simulatedWaits(now: () => number): Waits {
  const waiting: { readonly at: number; readonly end: () => void }[] = [];
  return {
    wait: (ms) =>
      new Promise((end) => {
        const at = now() + ms;
        const place = waiting.findLastIndex((one) => one.at <= at) + 1;
        waiting.splice(place, 0, { at, end });
      }),
    nextAt: () => waiting[0]?.at,
    endNext: () => waiting.shift()?.end(),
  };
}

/** How many messages of each queue are worked on at once. */
export type Concurrency = Readonly<Record<Queued['queue'], number>>;

/** A real component that takes part and may send messages. */
export interface ExternalWork {
  moves(): boolean;
}

/**
 * Drains the queues within the concurrency limits. Code takes no simulated time: the clock jumps to the next timer or visible message.
 * Simultaneous events run one by one until they wait, so results are deterministic.
 * @throws Error on deadlock.
 */
export async function playOut(
  { queues, clock, deliver }: Pick<Harness, 'queues' | 'clock' | 'deliver'>,
  waits: Waits,
  slots: Concurrency,
  elsewhere: ExternalWork = { moves: () => false },
): Promise<void> {
  const working: Record<Queued['queue'], number> = { control: 0, lines: 0 };
  const free = () => (['control', 'lines'] as const).filter((queue) => working[queue] < slots[queue]);

  function start(message: Queued): void {
    working[message.queue] += 1;
    void deliver(message).finally(() => {
      working[message.queue] -= 1;
    });
  }

  /** Runs one due event. Returns false if there is none. */
  function happens(): boolean {
    if ((waits.nextAt() ?? Number.POSITIVE_INFINITY) <= clock.now()) {
      waits.endNext();
      return true;
    }
    for (const queue of free()) {
      const message = queues.take(queue);
      if (message) start(message);
      if (message) return true;
    }
    return elsewhere.moves();
  }

  const nextAt = (): number =>
    Math.min(
      ...[waits.nextAt(), ...free().map((queue) => queues.nextAt(queue))].map((at) => at ?? Number.POSITIVE_INFINITY),
    );

  await turn(); // Let started work reach its first wait.
  for (;;) {
    while (happens()) await turn();
    const next = nextAt();
    if (next === Number.POSITIVE_INFINITY) break;
    clock.set(next);
  }
  if (working.control + working.lines > 0)
    throw new Error(`deadlock: ${working.control} control steps and ${working.lines} lines are blocked`);
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
