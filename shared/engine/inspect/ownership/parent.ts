import { LockkeeperError } from '../../../errors/error.ts';
import { type Identity, identityHash } from '../../../model/ledger/identity.ts';
import type { OpCall } from '../../../model/op/call.ts';
import type { Op } from '../../../model/op/op.ts';
import type { ResolvedParams } from '../../../model/op/value.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { type LockPorts, releaseParentLock, takeParentLock } from '../../../store/lease/parent-lock.ts';

/** Identifies the line attempt that takes a parent lock, and its deadline. */
export interface Attempt {
  readonly holder: string;
  readonly until: number;
}

/**
 * Key of the shared object that contains the line's resources, if the op has one.
 * @throws LockkeeperError SECRET_IN_IDENTITY if the key contains a secret, because it is stored unencrypted.
 */
export function parentOf({ redactor }: WorkerPorts, op: Op, params: ResolvedParams, call: OpCall): string | undefined {
  const parent = op.lockOn?.(params, call);
  if (parent === undefined || !redactor.contains(parent)) return parent;
  throw new LockkeeperError({
    code: 'SECRET_IN_IDENTITY',
    message: `The name of the parent object contains a secret: ${redactor.mask(parent)}.`,
  });
}

/** Runs `work` under the parent's lock, or directly if there is no parent. @throws ParentBusy if another line holds the lock. */
export async function underParentLock<T>(
  ports: LockPorts,
  parent: Identity | undefined,
  { holder, until }: Attempt,
  work: () => Promise<T>,
): Promise<T> {
  if (parent === undefined) return work();
  const hash = identityHash(parent);
  const lock = await takeParentLock(ports, hash, holder, until);
  try {
    return await work();
  } finally {
    // A failed release must not hide the result. The lock expires on its own.
    await releaseParentLock(ports, hash, lock).catch(() => undefined);
  }
}
