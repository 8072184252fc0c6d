import { invalid } from '../../plan/params/param.ts';
import type { BranchRecord } from './responses.ts';

export const usualParent = 'main';

/** Finds the parent by name or id. Defaults to `main`, then the default branch, then the root. @throws LockkeeperError PARAM_INVALID if there is no match. */
export function parentOf(branches: readonly BranchRecord[], wanted: string | undefined): BranchRecord {
  const parent =
    wanted === undefined
      ? (branches.find((found) => found.name === usualParent) ?? branches.find(isDefault) ?? branches.find(isRoot))
      : (branches.find((found) => found.name === wanted) ?? branches.find((found) => found.id === wanted));
  if (parent !== undefined) return parent;
  throw invalid(
    wanted === undefined
      ? 'The Neon project has no branch to use as a parent.'
      : `\`parent\`: no branch of the Neon project has the name or id \`${wanted}\`.`,
  );
}

export const isDefault = (found: BranchRecord): boolean => found.default === true || found.primary === true;
export const isRoot = (found: BranchRecord): boolean => found.parent_id === undefined;

/** Why Lockkeeper neither deletes the branch nor resets its passwords; undefined for an ordinary branch. */
export function reservedAs(found: BranchRecord): string | undefined {
  if (isRoot(found)) return 'the root branch';
  if (isDefault(found)) return 'the default branch';
  return found.protected === true ? 'protected' : undefined;
}
