import type { Clock } from '../../ports/clock.ts';
import { all, any, atMost, equal, has, type Item } from '../../ports/table.ts';
import { longestJobMs } from '../../runtime/longest-job.ts';
import { isNumber, unchangedSince } from '../../table/damaged.ts';
import { parentLockKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';

/**
 * Locks a provider object that lines of several scopes or environments share (P3). Unlike a lease, it needs no fencing or renewal: it protects
 * no table items and outlasts the single line attempt that holds it. It is taken last and nothing is waited for under it, which rules out
 * deadlock. After a crash it expires.
 */
export interface ParentLock {
  readonly holder: string;
  readonly fence: number;
}

export interface LockPorts extends Writer {
  readonly clock: Clock;
  readonly timing: { readonly skew: number; readonly functionTimeout: number };
}

/** Another line holds the lock; the job is retried. */
export class ParentBusy extends Error {
  override readonly name = 'ParentBusy';
  readonly holder: string;

  constructor(holder: string) {
    super(`its parent object is locked by ${holder}`);
    this.holder = holder;
  }
}

/** The holder is a single line attempt, so two lines of one run also exclude each other. */
// mutation-point: parent-lock.holder
export const lockHolder = (run: string, line: string, attempt: number): string => `${run}#${line}#${attempt}`;

/**
 * Takes the lock with one read and at most one write.
 * @param hash of the object's identity.
 * @param until when the holder's job claim ends; the lock lasts until then plus clock skew.
 * @throws ParentBusy
 */
export async function takeParentLock(
  ports: LockPorts,
  hash: string,
  holder: string,
  until: number,
): Promise<ParentLock> {
  const now = ports.clock.now();
  const found = await ports.table.get(parentLockKey(hash));
  if (found && isHeld(found, now) && found['holder'] !== holder) throw new ParentBusy(String(found['holder']));
  const fence = (typeof found?.['fence'] === 'number' ? found['fence'] : 0) + 1;
  const next = { holder, fence, grantedAt: now, expiresAt: until + 2 * ports.timing.skew };
  // A damaged lock would never compare as free.
  const isIntact = found && isNumber(found['fence']) && isNumber(found['expiresAt']);
  const free = isIntact
    ? all(
        equal('fence', found['fence'] as number),
        any(has('released'), atMost('expiresAt', now), equal('holder', holder)),
      )
    : unchangedSince(found);
  const result = await write(
    ports,
    parentLockKey(hash),
    found ? { set: next, remove: ['released', 'wantedSince', 'wantedUntil'] } : { put: next },
    free,
  );
  if (!result.won) throw new ParentBusy(String(result.found?.['holder'] ?? 'another line'));
  await excludeOtherSide(ports, hash, { holder, fence }, found);
  return { holder, fence };
}

/**
 * In a store with roles, each side takes its own lock and then reads the other's (P16). No preview starts while
 * production wants the lock, so production waits for one job's time at most, whatever the previews' item says.
 * @param before the item as it was before `lock` was taken.
 * @throws ParentBusy after releasing `lock`.
 */
async function excludeOtherSide(ports: LockPorts, hash: string, lock: ParentLock, before?: Item): Promise<void> {
  const { otherSide } = ports.table;
  const rival = await otherSide?.get(parentLockKey(hash));
  if (!rival) return;
  const [now, longest] = [ports.clock.now(), longestJobMs(ports)];
  if (otherSide?.side === 'production') {
    // mutation-point: sides.parent-lock
    if (!isHeld(rival, now) && !isWanted(rival, now)) return;
    await releaseParentLock(ports, hash, lock);
    throw new ParentBusy('a protected environment');
  }
  const wantedSince = before && isWanted(before, now) ? Number(before['wantedSince']) : now;
  const isPlausible = typeof rival['expiresAt'] === 'number' && rival['expiresAt'] <= now + 2 * longest;
  // mutation-point: sides.parent-lock-limit
  if (!isPlausible || !isHeld(rival, now) || now > wantedSince + longest) return;
  await releaseParentLock(ports, hash, lock, { wantedSince, wantedUntil: now + longest });
  throw new ParentBusy('a preview');
}

const isWanted = (item: Item, now: number): boolean => now <= Number(item['wantedUntil']);

/** If the release fails, the lock expires on its own. */
export async function releaseParentLock(
  ports: LockPorts,
  hash: string,
  { holder, fence }: ParentLock,
  wanted: Record<string, number> = {},
): Promise<void> {
  await write(
    ports,
    parentLockKey(hash),
    { set: { released: true, ...wanted } },
    all(equal('holder', holder), equal('fence', fence)),
  );
}

const isHeld = (item: Item, now: number): boolean => item['released'] !== true && now <= (item['expiresAt'] as number);
