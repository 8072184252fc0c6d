import type { Clock } from '../../ports/clock.ts';
import { absent, all, any, atMost, equal, has } from '../../ports/condition.ts';
import type { Item } from '../../ports/table.ts';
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
  readonly timing: { readonly skew: number };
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
  const free = found
    ? all(
        equal('fence', found['fence'] as number),
        any(has('released'), atMost('expiresAt', now), equal('holder', holder)),
      )
    : absent;
  const result = await write(
    ports,
    parentLockKey(hash),
    found ? { set: next, remove: ['released'] } : { put: next },
    free,
  );
  if (result.won) return { holder, fence };
  throw new ParentBusy(String(result.found?.['holder'] ?? 'another line'));
}

/** If the release fails, the lock expires on its own. */
export async function releaseParentLock(ports: LockPorts, hash: string, { holder, fence }: ParentLock): Promise<void> {
  await write(
    ports,
    parentLockKey(hash),
    { set: { released: true } },
    all(equal('holder', holder), equal('fence', fence)),
  );
}

const isHeld = (item: Item, now: number): boolean => item['released'] !== true && now <= (item['expiresAt'] as number);
