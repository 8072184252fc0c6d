import { codec } from '../../json/codec.ts';
import type { HeldLease } from '../../model/ledger/entry.ts';
import type { Clock } from '../../ports/clock.ts';
import { absent, all, any, atMost, below, equal, has, type Item, present } from '../../ports/table.ts';
import { assertReadableItem, isNumber, isText, unchangedSince, unlessDamaged } from '../../table/damaged.ts';
import { leaseKey, scopeText } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import type { StopJobsPorts } from '../tool-jobs/stop-recorded-jobs.ts';
import { fenceScope } from './fence-scope.ts';

/** The exclusive right to write in a scope. Times are epoch milliseconds on the granting worker's clock. */
export interface Lease {
  /** Incremented on every grant and never reset. */
  readonly fence: number;
  /** Id of the current or last holding run. */
  readonly holder: string;
  readonly grantedAt: number;
  readonly expiresAt: number;
  readonly released: boolean;
  /** Equals `fence` once every ledger line and the head carry this fence. */
  readonly appliedFence: number;
  /** Runs waiting for this lease to be released. */
  readonly waiters: readonly string[];
  /** Lease duration in ms from policy. Defaults to the installation's setting. */
  readonly ttl?: number;
}

export const appliedFence = codec<Lease>({ appliedFence: 'sealedAt' }).attribute('appliedFence');

export interface LeasePorts extends StopJobsPorts {
  readonly clock: Clock;
  readonly timing: { readonly leaseTtl: number; readonly skew: number; readonly leastLeaseTtl?: number };
}

export interface GrantOptions {
  /** The highest fence known to have been granted. Used in recovery, when the lease item may be missing. */
  readonly floor?: number;
  /** Lease duration in ms from policy. Stored on the lease because renewals do not read policy. */
  readonly ttl?: number | undefined;
}

export interface GrantedLease {
  readonly granted: true;
  readonly lease: HeldLease;
  /** The previous holder, if its lease expired. */
  readonly tookOver?: string;
}

export type Grant = GrantedLease | { readonly granted: false; readonly current: Lease };

export type LeaseEntry =
  { readonly ours: true; readonly lease: HeldLease } | { readonly ours: false; readonly current: Lease | undefined };

export async function readLease(ports: LeasePorts, scope: string): Promise<Lease | undefined> {
  return parseLease(await ports.table.get(leaseKey(scope)));
}

/** For a caller that only reports on the lease, or waits for it. Whoever takes it finds the damage. */
export async function readIntactLease(ports: LeasePorts, scope: string): Promise<Lease | undefined> {
  const item = await ports.table.get(leaseKey(scope));
  return unlessDamaged(() => parseLease(item));
}

const isDamaged = (item: Item | undefined): item is Item =>
  item !== undefined && !unlessDamaged(() => parseLease(item));

export const isLeaseDamaged = async ({ table }: LeasePorts, scope: string): Promise<boolean> =>
  isDamaged(await table.get(leaseKey(scope)));

/**
 * Replaces a damaged lease with a released one. Its holder could not renew it, and the next grant fences that run out.
 * @param floor the highest fence on the scope's other items.
 * @returns whether it was replaced.
 */
export async function replaceDamagedLease(
  ports: LeasePorts,
  scope: string,
  run: string,
  floor: () => Promise<number>,
): Promise<boolean> {
  const item = await ports.table.get(leaseKey(scope));
  if (!isDamaged(item)) return false;
  const fence = Math.max(await floor(), ...[item['fence'], item[appliedFence]].filter(isNumber)) + 1;
  const now = ports.clock.now();
  const put = { holder: run, fence, grantedAt: now, expiresAt: now, [appliedFence]: 0, released: true };
  return (await write(ports, leaseKey(scope), { put }, unchangedSince(item))).won;
}

export const isLive = (lease: Lease | undefined, now: number): boolean =>
  lease !== undefined && !lease.released && now <= lease.expiresAt;

/**
 * Acquires the lease and fences the scope. Only the prepare step and the approval check may call this, and they must revalidate earlier reads
 * (P3). A free or expired lease gets the next fence. The run's own live lease keeps its fence, so a duplicate message cannot fence the run
 * out.
 */
export async function grantLease(
  ports: LeasePorts,
  scope: string,
  run: string,
  options: GrantOptions = {},
): Promise<Grant> {
  const sent = ports.clock.now();
  const lease = await readLease(ports, scope);
  if (lease && isLive(lease, sent)) {
    if (lease.holder !== run) return { granted: false, current: lease };
    // mutation-point: lease.reuse-own
    return refreshLease(ports, scope, run, lease, sent);
  }
  const fence = Math.max(lease?.fence ?? 0, options.floor ?? 0) + 1;
  const next = {
    holder: run,
    fence,
    grantedAt: sent,
    expiresAt: sent + ttlOf(ports, options),
    ...(options.ttl !== undefined && { durationMs: options.ttl }),
  };
  // mutation-point: lease.grant-condition
  const free = lease ? all(equal('fence', lease.fence), any(has('released'), atMost('expiresAt', sent))) : absent;
  const change = lease
    ? { set: next, remove: ['released', 'ttl', ...(options.ttl === undefined ? ['durationMs'] : [])] }
    : { put: { ...next, [appliedFence]: 0 } };
  const result = await write(ports, leaseKey(scope), change, free);
  if (!result.won) return grantLease(ports, scope, run, options);
  await applyFence(ports, scope, run, fence);
  const tookOver = lease && !lease.released && lease.holder !== run ? { tookOver: lease.holder } : {};
  return {
    granted: true,
    lease: heldLeaseOf(ports, { fence, expiresAt: next.expiresAt, ...options }, sent),
    ...tookOver,
  };
}

/**
 * Joins the run's existing lease, reading fence and holder from the table and never from a message (P3). Renews a live lease when needed and
 * re-grants an expired one. If another run is the holder, the lease is lost, even if it has since expired or been released.
 */
export async function enterLease(ports: LeasePorts, scope: string, run: string): Promise<LeaseEntry> {
  const sent = ports.clock.now();
  const lease = await readLease(ports, scope);
  // mutation-point: lease.check-holder
  if (lease?.holder !== run) return { ours: false, current: lease };
  if (isLive(lease, sent)) return { ours: true, lease: (await refreshLease(ports, scope, run, lease, sent)).lease };
  const fence = lease.fence + 1;
  const expiresAt = sent + ttlOf(ports, lease);
  // mutation-point: lease.regrant-change
  const again = { set: { fence, grantedAt: sent, expiresAt }, remove: ['released'] };
  // mutation-point: lease.regrant-condition
  const result = await write(ports, leaseKey(scope), again, all(equal('holder', run), equal('fence', lease.fence)));
  if (!result.won) return enterLease(ports, scope, run);
  await applyFence(ports, scope, run, fence);
  return { ours: true, lease: heldLeaseOf(ports, { ...lease, fence, expiresAt }, sent) };
}

/** Completes fencing that a crash interrupted, and renews the lease when less than two thirds of it remain. */
async function refreshLease(
  ports: LeasePorts,
  scope: string,
  run: string,
  lease: Lease,
  sent: number,
): Promise<GrantedLease> {
  // mutation-point: lease.fence-after-crash
  if (lease.appliedFence !== lease.fence) await applyFence(ports, scope, run, lease.fence);
  const left = lease.expiresAt - sent;
  if (left >= (ttlOf(ports, lease) * 2) / 3) return { granted: true, lease: heldLeaseOf(ports, lease, sent) };
  const expiresAt = sent + ttlOf(ports, lease);
  const longer = all(equal('holder', run), equal('fence', lease.fence), below('expiresAt', expiresAt));
  const result = await write(ports, leaseKey(scope), { set: { expiresAt } }, longer);
  return { granted: true, lease: heldLeaseOf(ports, result.won ? { ...lease, expiresAt } : lease, sent) };
}

async function applyFence(ports: LeasePorts, scope: string, run: string, fence: number): Promise<void> {
  // mutation-point: lease.fence-scope
  await fenceScope(ports, scope, run, fence);
  await write(
    ports,
    leaseKey(scope),
    { set: { [appliedFence]: fence } },
    all(equal('holder', run), equal('fence', fence)),
  );
}

/** Subtracts twice the clock skew, so the holder stops before another run can start. */
function heldLeaseOf(
  ports: LeasePorts,
  lease: { fence: number; expiresAt: number; ttl?: number | undefined },
  sent: number,
): HeldLease {
  // mutation-point: lease.clock-skew
  return {
    fence: lease.fence,
    deadline: Math.min(sent + ttlOf(ports, lease), lease.expiresAt) - 2 * ports.timing.skew,
  };
}

/** Never shorter than the minimum that the installation's job timeouts require (P3). */
const ttlOf = ({ timing }: LeasePorts, { ttl }: { ttl?: number | undefined }): number =>
  ttl === undefined ? timing.leaseTtl : Math.max(ttl, timing.leastLeaseTtl ?? 0);

/** Registers the run as a waiter if the lease is still held under the observed fence. The condition prevents a lost wake-up. On `free`, retry the grant. */
export async function waitForLease(
  ports: LeasePorts,
  scope: string,
  run: string,
  read: Lease,
): Promise<'waiting' | 'free'> {
  // mutation-point: lease.wait-condition
  const held = all(equal('fence', read.fence), { is: 'attributeAbsent', attribute: 'released' });
  const result = await write(ports, leaseKey(scope), { add: { waiters: [run] } }, held);
  return result.won ? 'waiting' : 'free';
}

/** Releases the lease and returns the waiting runs. The item is kept so the fence never resets. */
export async function releaseLease(ports: LeasePorts, scope: string, run: string): Promise<readonly string[]> {
  const lease = await readLease(ports, scope);
  if (lease === undefined || lease.holder !== run || lease.released) return [];
  const result = await write(
    ports,
    leaseKey(scope),
    { set: { released: true }, remove: ['waiters'] },
    all(present, equal('holder', run), equal('fence', lease.fence)),
  );
  if (!result.won) return [];
  // mutation-point: lease.wake-waiters
  return parseLease(result.before)?.waiters ?? lease.waiters;
}

/** Puts runs back on the lease's waiting list, so that the next holder wakes one of them when it gives up the lease. */
export async function keepWaiting(ports: LeasePorts, scope: string, runs: readonly string[]): Promise<void> {
  if (runs.length > 0) await write(ports, leaseKey(scope), { add: { waiters: runs } }, present);
}

function parseLease(item: Item | undefined): Lease | undefined {
  if (item === undefined) return undefined;
  assertReadableItem(item, `The lease of ${scopeText(item.pk)}`, 1, isLease, [
    { verb: 'recover', how: 'for this scope', note: 'With `--yes` it replaces the lease.' },
  ]);
  // Older versions stored the duration as `ttl`, which is the table's expiry attribute. The next grant removes it.
  const ttl = item['ttl'] ?? item['durationMs'];
  return {
    fence: item['fence'] as number,
    holder: item['holder'] as string,
    grantedAt: item['grantedAt'] as number,
    expiresAt: item['expiresAt'] as number,
    released: item['released'] === true,
    appliedFence: item[appliedFence] as number,
    waiters: [...((item['waiters'] as Set<string> | undefined) ?? [])].sort(),
    ...(typeof ttl === 'number' && { ttl }),
  };
}

/** `released` must be true or absent. Any other value would look held to reads but free to conditional writes. */
const isLease = ({ fence, holder, expiresAt, [appliedFence]: applied, released, waiters }: Item): boolean =>
  isNumber(fence) &&
  isText(holder) &&
  isNumber(expiresAt) &&
  isNumber(applied) &&
  (released === undefined || released === true) &&
  (waiters === undefined || waiters instanceof Set);
