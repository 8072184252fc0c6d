/** Finds single branches without listing the project, so a line's traffic does not grow with it. */

import { isDefault } from './parent.ts';
import type { NeonCall } from './provider.ts';
import { type BranchQuery, fetchBranchPage, findBranch, listBranches, mayBeOurSchemaCopy } from './requests.ts';
import type { BranchRecord } from './responses.ts';

const firstPageSize = 5;

/** Returns a short first page if it has the wanted branch, and otherwise every match. The order affects only the cost. */
async function listUntil(
  call: NeonCall,
  query: BranchQuery,
  isWanted: (found: BranchRecord) => boolean,
): Promise<readonly BranchRecord[]> {
  const { items, next } = await fetchBranchPage(call, { ...query, limit: firstPageSize });
  return next === undefined || items.length === 0 || items.some(isWanted) ? items : listBranches(call, query);
}

/** Neon matches any part of a name or id, so the result can include other branches. Sorting puts `pr-1` before `pr-10`. */
export function searchBranches(call: NeonCall, nameOrId: string): Promise<readonly BranchRecord[]> {
  // Neon does not document whether a backslash escapes. A shorter text can only match more.
  const search = nameOrId.split('\\')[0] || undefined;
  return listUntil(call, { search, sort_by: 'name', sort_order: 'asc' }, ({ name }) => name === nameOrId);
}

export async function findBranchByName(call: NeonCall, name: string): Promise<BranchRecord | undefined> {
  const found = (await searchBranches(call, name)).find((one) => one.name === name);
  return found && mayBeOurSchemaCopy(found) ? findBranch(call, found.id) : found;
}

/** Neon has no filter for the default branch, but it is usually the oldest. */
export const searchDefaultBranch = (call: NeonCall): Promise<readonly BranchRecord[]> =>
  listUntil(call, { sort_by: 'created_at', sort_order: 'asc' }, isDefault);

/** The branch with this id and its ancestors, nearest first. Requests only those not in `known`. */
export async function fetchLineage(
  call: NeonCall,
  known: readonly BranchRecord[],
  id: string | undefined,
): Promise<BranchRecord[]> {
  const lineage = new Map<string, BranchRecord>();
  for (let next = id; next !== undefined && !lineage.has(next);) {
    const found = known.find((one) => one.id === next) ?? (await findBranch(call, next));
    if (found) lineage.set(next, found);
    next = found?.parent_id;
  }
  return [...lineage.values()];
}
