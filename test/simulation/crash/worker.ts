/** One invocation of one function, driven call by call. */
import { type Call, type Fault, type GatedInvocation, nameOf, type Stall } from './gate.ts';

export interface Worker {
  /** Describes the message or event. */
  readonly what: string;
  /** The held call; undefined once the function has ended or crashed. */
  readonly at: Call | undefined;
  /** Releases the held call, optionally with a fault, and waits for the next call or the end. */
  step(fault?: Exclude<Fault, Stall>): Promise<void>;
  /** Runs until just before a matching call, such as `table.write "sk":"LEASE"`. @throws Error if the function ends first. */
  until(match: string | ((call: Call) => boolean)): Promise<void>;
  /** Runs until the function ends or is stalled. */
  run(): Promise<void>;
  /** Crashes the function. Its message returns after the visibility timeout. */
  die(): void;
}

/** Callbacks from a worker to the simulator. */
export interface Watch {
  /** Chooses the fault for a call that has no explicit one. */
  readonly fate: (call: Call) => Fault | undefined;
  /** Whether the call counts as already sent, so that no stall can precede it. */
  readonly hasLeft: (call: Call) => boolean;
  /** Called for each released call. */
  readonly saw: (call: Call, fault: Fault | undefined) => void;
  readonly died: () => void;
  /** Called when the worker stalls. */
  readonly paused: (how: Stall) => Promise<void>;
}

/** Accepts a predicate, or `port.method` followed by optional argument text. */
export function callMatcher(match: string | ((call: Call) => boolean)): (call: Call) => boolean {
  if (typeof match !== 'string') return match;
  const [name, ...texts] = match.split(' ');
  return (call) => nameOf(call) === name && call.about.includes(texts.join(' '));
}

export function workerOf(
  what: string,
  visitor: GatedInvocation,
  ended: () => boolean,
  { fate, hasLeft, saw, died, paused }: Watch,
): Worker {
  let dead = false;
  let pendingStall: Stall | undefined;

  const isStalled = (): boolean => visitor.stalled.length > 0;

  /** Spins the event loop until the function reaches a call or ends. */
  async function settled(): Promise<void> {
    for (let turns = 0; !isStalled() && !ended(); turns += 1) {
      if (turns > 20_000) throw new Error(`${what} waits for nothing`);
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  function die(): void {
    if (dead || ended()) return;
    dead = true;
    visitor.die();
    died();
  }

  const worker: Worker = {
    what,
    get at() {
      return dead ? undefined : visitor.stalled[0];
    },
    async step(fault) {
      const call = worker.at;
      if (!call) throw new Error(`${what} isStalled at no call`);
      saw(call, fault);
      visitor.let(fault);
      if (fault === 'before' || fault === 'after') {
        dead = true;
        // Let the crashed function's remaining calls fail before returning.
        await new Promise((resolve) => setImmediate(resolve));
        visitor.die();
        died();
      }
      await settled();
    },
    async until(match) {
      const fits = callMatcher(match);
      while (worker.at && !fits(worker.at)) await worker.step();
      if (!worker.at)
        throw new Error(`${what} is over, and never came to ${typeof match === 'string' ? match : 'that call'}`);
    },
    async run() {
      for (let call = worker.at; call; call = worker.at) {
        const fault: Fault | undefined = pendingStall ?? fate(call);
        if (fault !== 'paused' && fault !== 'overtaken') await worker.step(fault);
        else if (hasLeft(call)) {
          // The request is already in flight, so stall at the next call instead.
          pendingStall = fault;
          await worker.step();
        } else {
          pendingStall = undefined;
          saw(call, fault);
          return paused(fault);
        }
      }
    },
    die,
  };
  return worker;
}
