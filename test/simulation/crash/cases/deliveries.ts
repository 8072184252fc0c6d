/** Message matchers and delivery helpers for cases. */
import { claimMargin } from '../../../../shared/store/runs/run-store.ts';
import { houseTiming } from '../../../support/house/house.ts';
import type { Mail } from '../../../support/ports/redelivery.ts';
import type { Call } from '../gate.ts';
import { pullHook } from '../hooks.ts';
import type { Simulator } from '../simulator.ts';
import { close as closePull } from '../story.ts';
import { fitting, type Worker } from '../worker.ts';

/** Just long enough for a job claim to expire under maximum clock skew (P1.1). Much shorter than a lease. */
export const pastClaim = houseTiming.functionTimeout + claimMargin + 2 * houseTiming.skew + 1_000;

/** Longer than a lease. */
export const pastLease = houseTiming.leaseTtl + 60_000;

type Fits = (mail: Mail) => boolean;

/** Matches a line's message in this phase. */
export const line =
  (id: string, phase = 'applying'): Fits =>
  ({ queue, message, dead }) =>
    queue === 'lines' && !dead && 'line' in message && message.line === id && message.phase === phase;

/** Matches a control message, optionally for one run. */
export const control =
  (run?: string): Fits =>
  ({ queue, message, dead }) =>
    queue === 'control' && !dead && 'run' in message && (run === undefined || message.run === run);

/** Matches a control message for a run rather than an inbound event. */
export const isOfRun =
  ({ bench }: Simulator): Fits =>
  (mail) =>
    control()(mail) && 'run' in mail.message && bench.memory.peek(`RUN#${mail.message.run}`, 'META')?.['item'] === 'run';

/** The run that a worker was started for. */
export const runOf = ({ what }: Worker): string => String(/"run":"(\w+)"/.exec(what)?.[1]);

const isDue = (simulator: Simulator, fits: Fits = () => true): boolean =>
  (simulator.bench.queues.waiting() as readonly Mail[]).some((mail) => mail.at <= simulator.bench.clock.now() && fits(mail));

/** Delivers all due messages and their follow-ups without advancing the clock. */
export async function deliverDue(simulator: Simulator, fits: Fits = () => true): Promise<void> {
  while (isDue(simulator, fits)) await (await simulator.take((mail) => mail.at <= simulator.bench.clock.now() && fits(mail))).run();
}

/** Delivers due messages until one matches, and returns its paused worker. */
export async function deliverUntil(simulator: Simulator, fits: Fits): Promise<Worker> {
  while (!isDue(simulator, fits)) {
    if (!isDue(simulator)) throw new Error('the expected message never arrived');
    await (await simulator.take((mail) => mail.at <= simulator.bench.clock.now())).run();
  }
  return simulator.take(fits);
}

/** Delivers messages until a worker is about to make a matching call. See `Worker.until`. */
export async function untilAbout(simulator: Simulator, match: string | ((call: Call) => boolean)): Promise<Worker> {
  const fits = fitting(match);
  for (;;) {
    const worker = await simulator.take();
    while (worker.at && !fits(worker.at)) await worker.step();
    if (worker.at) return worker;
  }
}

/** Crashes a worker whose message was already acknowledged by a duplicate delivery. */
export function dieWithoutMessage(simulator: Simulator, worker: Worker): void {
  const asBefore = simulator.bench.queues.keep();
  worker.die();
  asBefore();
}

/** Opens pull request 7 with these changes, delivers nothing. */
export async function open(simulator: Simulator, changes: readonly object[], commit = 'one'): Promise<void> {
  simulator.bench.pull(7, commit, changes);
  await simulator.hook(pullHook('opened', 7, commit));
}

/** Closes pull request 7 without delivering messages. */
export const close = (simulator: Simulator, commit = 'one'): Promise<void> => closePull(simulator, { pull: 7, commit });
