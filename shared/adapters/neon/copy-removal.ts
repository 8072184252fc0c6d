/** Recognizes and deletes the short-lived copies that `copies.ts` creates. */

import { hasCode } from '../../errors/error.ts';
import { deleteAt } from '../http/requests.ts';
import { reservedAs } from './parent.ts';
import type { NeonCall } from './provider.ts';
import { branchPath, listBranches } from './requests.ts';
import type { BranchRecord } from './responses.ts';

/** For a branch from a list. Whoever removes a copy's expiry means to keep it, so it is then an ordinary branch. */
export const isCopy = (found: BranchRecord): boolean =>
  found.markedAsCopy === true && Boolean(found.expires_at) && reservedAs(found) === undefined;

/** Deletes those of the branches that are copies. */
export async function deleteCopies(call: NeonCall, branches: readonly BranchRecord[]): Promise<void> {
  for (const found of branches) {
    // mutation-point: neon.delete-only-copies
    if (!isCopy(found)) continue;
    await deleteAt(call, branchPath(call, found.id));
  }
}

/** Neon neither deletes nor resets a branch with children. If it refuses `write`, deletes the branch's copies and tries again. */
export async function despiteCopies(call: NeonCall, id: string, write: () => Promise<void>): Promise<void> {
  try {
    await write();
  } catch (error) {
    if (!hasCode(error, 'PROVIDER_INVALID', 'PROVIDER_CONFLICT')) throw error;
    const children = (await listBranches(call)).filter((one) => one.parent_id === id);
    if (children.length === 0 || !children.every(isCopy)) throw error;
    await deleteCopies(call, children);
    await write();
  }
}
