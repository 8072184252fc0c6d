import { orUndefined } from '../errors/error.ts';
import { sha256 } from '../json/sha256.ts';

/** Determines a run's scope. `defaultBranch` is undefined if the code host cannot be queried. */
export interface ScopeSource {
  readonly pullRequest: number | undefined;
  readonly branch: string;
  readonly defaultBranch: string | undefined;
}

/** The default branch's scope, regardless of the branch's name. */
export const mainScope = 'main';

/**
 * Returns `pr-<n>` for a pull request, `main` for the default branch, and otherwise `branch-<name>`.
 * Branches must never share a scope, or they would share a ledger and lease. Each byte outside `[A-Za-z0-9._-]` is therefore escaped as `~`
 * and two hex digits (`feat/x` → `branch-feat~2Fx`). Git forbids `~` in branch names, and it is safe in URLs.
 */
export function scopeName({ pullRequest, branch, defaultBranch }: ScopeSource): string {
  if (pullRequest !== undefined) return `pr-${pullRequest}`;
  if (branch === defaultBranch) return mainScope;
  return `branch-${branch.replace(/[^A-Za-z0-9._-]/gu, escapeCharacter)}`;
}

function escapeCharacter(character: string): string {
  const bytes = new TextEncoder().encode(character);
  return Array.from(bytes, (byte) => `~${byte.toString(16).toUpperCase().padStart(2, '0')}`).join('');
}

/** The pull request or branch that a scope belongs to. */
export type ScopeOwner = { readonly pullRequest: number } | { readonly branch: string } | 'default branch';

/** Inverse of {@link scopeName}. Returns undefined for an invalid scope name. */
export function scopeOwner(scope: string): ScopeOwner | undefined {
  if (scope === mainScope) return 'default branch';
  const number = /^pr-([1-9]\d*)$/.exec(scope)?.[1];
  if (number !== undefined) return { pullRequest: Number(number) };
  const escaped = /^branch-((?:[A-Za-z0-9._-]|~[0-9A-F]{2})+)$/.exec(scope)?.[1];
  if (escaped === undefined) return undefined;
  return orUndefined(() => ({ branch: decodeURIComponent(escaped.replaceAll('~', '%')) }));
}

/**
 * A scope as one DNS label of at most 40 characters, which leaves room for a prefix. `main` and `pr-42` stay as they are. A branch ends with a
 * hash of its exact name, so `fix/a`, `fix-a` and `Fix/A` differ. Resources are named after this: the result must never change.
 */
export function slugOf(scope: string): string {
  const owner = scopeOwner(scope);
  if (typeof owner !== 'object' || !('branch' in owner)) return scope;
  const readable = `branch-${owner.branch}`
    .replace(/[^A-Za-z0-9]+/g, '-')
    .toLowerCase()
    .slice(0, 27)
    .replace(/-$/, '');
  return `${readable}-${sha256(owner.branch).slice(0, 12)}`;
}

/** The same in at most 12 characters, for names as short as a Heroku app's. The result must never change either. */
export function shortSlugOf(scope: string): string {
  const owner = scopeOwner(scope);
  return typeof owner === 'object' && 'branch' in owner ? `b-${sha256(owner.branch).slice(0, 10)}` : scope;
}
