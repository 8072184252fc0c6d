/** A control step that waits keeps one delayed message, however often its run is woken meanwhile (P2). */

import type { Run } from '../../model/run/run.ts';
import type { RunTimers } from '../../model/run/run-progress.ts';
import type { Ports } from '../../runtime/ports.ts';
import { queueStep } from './phase.ts';
import { claimMargin, freedStep, saveRun } from './run-store.ts';

type PollPorts = Pick<Ports, 'queues' | 'clock' | 'timing'>;

/**
 * Repeats the step within `seconds`, and returns the timer to save. The message comes first: after a crash, a saved
 * time without its message would end the only chain.
 */
export async function queueRepeat(ports: PollPorts, run: Run, seconds: number): Promise<{ pollAt: number }> {
  const [now, ms] = [ports.clock.now(), seconds * 1000];
  const { pollAt = 0 } = run.timers;
  // By this worker's clock, the message that it is handling may not be due yet.
  const early = Math.min(2 * ports.timing.skew, ms / 3);
  if (pollAt > now + early && pollAt <= now + ms) return { pollAt };
  await queueStep(ports, run, seconds);
  return { pollAt: now + ms };
}

/** Releases the step's claim and repeats the step within `seconds`. */
export async function repeatStep(
  ports: PollPorts & Pick<Ports, 'table' | 'ids'>,
  run: Run,
  seconds: number,
  timers: RunTimers = {},
): Promise<void> {
  const poll = await queueRepeat(ports, run, seconds);
  await saveRun(ports, run, { progress: { step: freedStep(run) }, timers: { ...timers, ...poll } });
}

/**
 * Whether a run that waits, and whose message is not overdue, is in one of its repeated steps. Steps that keep crashing
 * renew neither timer.
 */
export function isBusyWaiting(
  { clock, timing }: Omit<PollPorts, 'queues'>,
  { timers, progress, round, phase }: Run,
): boolean {
  const waitsForLease = timers.leaseWait?.round === round && timers.leaseWait.phase === phase;
  const due = Math.max(timers.pollAt ?? 0, (waitsForLease && timers.leaseRetryAt) || 0);
  const now = clock.now() - 2 * timing.skew;
  return due > 0 && now <= (progress.step?.until ?? 0) && now <= due + timing.functionTimeout + claimMargin;
}
