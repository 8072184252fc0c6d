/** Message matchers and delivery helpers for cases. */
import { claimMargin } from '../../../../shared/store/runs/run-store.ts';
import { deployedTiming } from '../../../support/harness/cloud-harness.ts';
import type { ReceivedMessage } from '../../../support/ports/redelivery.ts';
import type { Call } from '../gate.ts';
import { pullHook } from '../hooks.ts';
import { close as closePull } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { callMatcher, type Worker } from '../worker.ts';

/** Just long enough for a job claim to expire under maximum clock skew (P1.1). Much shorter than a lease. */
export const pastClaim = deployedTiming.functionTimeout + claimMargin + 2 * deployedTiming.skew + 1_000;

/** Longer than a lease. */
export const pastLease = deployedTiming.leaseTtl + 60_000;

type Fits = (mail: ReceivedMessage) => boolean;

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
  ({ harness }: Simulator): Fits =>
  (mail) =>
    control()(mail) &&
    'run' in mail.message &&
    harness.memory.peek(`RUN#${mail.message.run}`, 'META')?.['item'] === 'run';

/** The run that a worker was started for. */
export const runOf = ({ what }: Worker): string => String(/"run":"(\w+)"/.exec(what)?.[1]);

const isDue = (simulator: Simulator, fits: Fits = () => true): boolean =>
  (simulator.harness.queues.waiting() as readonly ReceivedMessage[]).some(
    (mail) => mail.at <= simulator.harness.clock.now() && fits(mail),
  );

/** Delivers all due messages and their follow-ups without advancing the clock. */
export async function deliverDue(simulator: Simulator, fits: Fits = () => true): Promise<void> {
  while (isDue(simulator, fits))
    await (await simulator.take((mail) => mail.at <= simulator.harness.clock.now() && fits(mail))).run();
}

/** Delivers due messages until one matches, and returns its paused worker. */
export async function deliverUntil(simulator: Simulator, fits: Fits): Promise<Worker> {
  while (!isDue(simulator, fits)) {
    if (!isDue(simulator)) throw new Error('the expected message never arrived');
    await (await simulator.take((mail) => mail.at <= simulator.harness.clock.now())).run();
  }
  return simulator.take(fits);
}

/** Delivers messages until a worker is about to make a matching call. See `Worker.until`. */
export async function runUntilCall(simulator: Simulator, match: string | ((call: Call) => boolean)): Promise<Worker> {
  const fits = callMatcher(match);
  for (;;) {
    const worker = await simulator.take();
    while (worker.at && !fits(worker.at)) await worker.step();
    if (worker.at) return worker;
  }
}

/** Crashes a worker whose message was already acknowledged by a duplicate delivery. */
export function crashWithoutRedelivery(simulator: Simulator, worker: Worker): void {
  const asBefore = simulator.harness.queues.keep();
  worker.die();
  asBefore();
}

/** Opens pull request 7 with these changes, delivers nothing. */
export async function open(simulator: Simulator, changes: readonly object[], commit = 'one'): Promise<void> {
  simulator.harness.pull(7, commit, changes);
  await simulator.hook(pullHook('opened', 7, commit));
}

/** Closes pull request 7 without delivering messages. */
export const close = (simulator: Simulator, commit = 'one'): Promise<void> => closePull(simulator, { pull: 7, commit });
