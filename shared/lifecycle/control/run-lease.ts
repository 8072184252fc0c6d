import { isUnreadable, problemOf } from '../../errors/error.ts';
import { phaseTraits } from '../../model/phase/phase.ts';
import { keepsResources, type Run, runScope } from '../../model/run/run.ts';
import { publishQueued } from '../../reporting/publish/publish.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { limitLeaseWait } from '../../runtime/wait-limits.ts';
import {
  type GrantedLease,
  grantLease,
  isLive,
  keepWaiting,
  type Lease,
  readLease,
  releaseLease,
  waitForLease,
} from '../../store/lease/lease.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { repeatStep } from '../../store/runs/repeat-step.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { freedStep, readIntactRun, saveRun } from '../../store/runs/run-store.ts';
import { busySeconds } from './busy-provider.ts';

/** Acquires the scope's lease. If another run holds it, schedules a retry and returns undefined. */
export async function awaitLease(ports: Ports, run: Run): Promise<GrantedLease | undefined> {
  for (;;) {
    const grant = await grantLease(ports, runScope(run), run.id, { ttl: run.settings.leaseTtlMs });
    if (grant.granted) return grant;
    if ((await waitForLease(ports, runScope(run), run.id, grant.current)) === 'free') continue;
    await scheduleLeaseRetry(ports, run, grant.current);
    return undefined;
  }
}

/** Whether another run holds the scope's lease. If so, schedules a retry as {@link awaitLease} does. Takes no lease. */
export async function waitsForHolder(ports: Ports, run: Run): Promise<boolean> {
  for (;;) {
    const lease = await readLease(ports, runScope(run));
    if (!lease || lease.holder === run.id || !isLive(lease, ports.clock.now())) return false;
    if ((await waitForLease(ports, runScope(run), run.id, lease)) === 'free') continue;
    await scheduleLeaseRetry(ports, run, lease);
    return true;
  }
}

/** Keeps one delayed message queued for the lease's expiry. SQS allows a delay of at most 900 s. */
async function scheduleLeaseRetry(ports: Ports, run: Run, lease: Lease): Promise<void> {
  await publishQueued(ports, run, lease.holder);
  const now = ports.clock.now();
  const leaseWait = leaseWaitOf(run, lease.holder, now);
  const step = freedStep(run);
  const seconds = Math.min(900, Math.max(1, Math.ceil((lease.expiresAt + ports.timing.skew - now) / 1000) + 1));
  const hasMessage = run.timers.leaseRetryAt !== undefined && run.timers.leaseRetryAt > now;
  const timers = hasMessage ? { leaseWait } : { leaseWait, leaseRetryAt: now + seconds * 1000 };
  await saveRun(ports, run, { progress: { step }, timers });
  if (hasMessage) return;
  await logEvent(ports, run, 'waiting for the lease', { detail: `held by ${lease.holder}` });
  await queueStep(ports, run, seconds);
}

/** Repeats the step in a few seconds, for a run that needs two leases and must hold neither while it waits. */
export async function pollForLease(ports: BasePorts, run: Run, { holder }: Pick<Lease, 'holder'>): Promise<void> {
  const leaseWait = leaseWaitOf(run, holder, ports.clock.now());
  await repeatStep(ports, run, busySeconds(run.id, '', ports.clock.now() - leaseWait.since), { leaseWait });
}

/** @throws LockkeeperError LOCK_HELD once the run has waited too long. */
function leaseWaitOf(
  { id, round, phase, timers }: Run,
  holder: string,
  now: number,
): NonNullable<Run['timers']['leaseWait']> {
  const wait =
    timers.leaseWait?.round === round && timers.leaseWait.phase === phase
      ? timers.leaseWait
      : { round, phase, since: now };
  limitLeaseWait(id, holder, now - wait.since);
  return { ...wait, holder };
}

/** Releases the lease and wakes one waiting run. The others wait for the next release, or their own delayed messages (P3). */
export async function releaseAndWake(ports: BasePorts, run: Run, scope: string = runScope(run)): Promise<void> {
  const waiters = await releaseIfReadable(ports, run, scope);
  const runs = await readWaiters(ports, run, waiters);
  const next = nextInLine(runs);
  // A `forget` or `move` stays listed until it has run, so that a destroy can see it.
  const listed = runs.filter((one) => one !== next || keepsResources(one));
  await keepWaiting(
    ports,
    scope,
    listed.map(({ id }) => id),
  );
  if (next) await queueStep(ports, next);
}

/** The other runs that still want the lease, oldest first. */
async function readWaiters({ table }: BasePorts, run: Run, waiters: readonly string[]): Promise<Run[]> {
  return (await Promise.all(waiters.map((id) => readIntactRun(table, id))))
    .filter((one) => one !== undefined)
    .filter(({ id, phase }) => id !== run.id && phaseTraits[phase].acquiresLease)
    .sort((a, b) => (a.request.startedAt < b.request.startedAt ? -1 : 1));
}

/** A newer run supersedes older ones. It does not pass a prune, `forget`, `move` or undo, which was asked for what the scope had then. */
function nextInLine(runs: readonly Run[]): Run | undefined {
  const barrier = runs.findIndex(({ request }) => request.intent === 'prune');
  return barrier < 0 ? runs.at(-1) : runs[Math.max(0, barrier - 1)];
}

/**
 * For a destroy that has just got the lease, as it can after an expiry. If an earlier `forget` or `move` is waiting, passes
 * the lease on and repeats the step later.
 */
export async function givesWay(ports: Ports, run: Run): Promise<boolean> {
  const { waiters = [] } = (await readLease(ports, runScope(run))) ?? {};
  const earlier = (await readWaiters(ports, run, waiters)).find(
    (one) => keepsResources(one) && one.request.startedAt <= run.request.startedAt,
  );
  if (!earlier) return false;
  await releaseAndWake(ports, run);
  await pollForLease(ports, run, { holder: earlier.id });
  return true;
}

/** A damaged lease cannot be released. Later runs report the damage. */
async function releaseIfReadable(
  ports: Pick<Ports, 'table' | 'clock' | 'ids' | 'log' | 'timing'>,
  run: Run,
  scope: string,
): Promise<readonly string[]> {
  try {
    return await releaseLease(ports, scope, run.id);
  } catch (error) {
    const { code, message } = problemOf(error);
    if (!isUnreadable(code)) throw error;
    ports.log.error('could not release the lease', { run: run.id, code, why: message });
    return [];
  }
}
