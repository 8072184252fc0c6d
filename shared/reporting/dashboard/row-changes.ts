import { leadingItems } from '../../json/leading-items.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { equalChanges, groupEqual } from '../../render/text/group-changes.ts';
import {
  type Drift,
  type DriftedResource,
  isDestructiveChange,
  type Pending,
  type PendingChange,
  type Source,
} from '../../store/dashboard/row.ts';

/** Size limit of a row's list, in UTF-16 units of JSON. The issue body cannot show more, and a DynamoDB item holds 400 KB. */
const maxListLength = 60_000;

/** Keeps the original run id while the digest is unchanged, so that checkboxes in open browser tabs stay valid. */
export const stableSource = (
  before: (Source & { readonly digest?: string }) | undefined,
  digest: string | undefined,
  now: Source,
): Source =>
  before !== undefined && digest !== undefined && before.digest === digest
    ? { run: before.run, commit: now.commit, asOf: now.asOf }
    : now;

export const withoutCheckbox = ({ digest: _digest, ...drift }: Drift): Drift => drift;

export function countByKind<Kind extends string>(kinds: readonly Kind[]): Partial<Record<Kind, number>> {
  const counts: Partial<Record<Kind, number>> = {};
  for (const kind of kinds) counts[kind] = (counts[kind] ?? 0) + 1;
  return counts;
}

/** Groups the equal changes of a wide stack. */
export const groupPending = (changes: readonly PendingChange[]): PendingChange[] =>
  groupEqual(changes, {
    labelOf: ({ change }) => change.label,
    keyOf: ({ change, drifted, cause }) => [equalChanges.keyOf(change), drifted, cause],
    isDestructive: ({ change }) => equalChanges.isDestructive(change),
    relabel: (one, label) => ({ ...one, change: { ...one.change, label } }),
  });

/** Groups the equal drift of a wide stack. */
export const groupDrifted = (resources: readonly DriftedResource[]): DriftedResource[] =>
  groupEqual(resources, {
    labelOf: ({ label }) => label,
    keyOf: ({ kind, cause, fields, stays }) => [kind, cause, fields, stays],
    isDestructive: ({ kind }) => kind === 'gone',
    relabel: (one, label) => ({ ...one, label }),
  });

/** Puts destructive changes first so that they are truncated last. */
export const truncateChanges = (
  changes: readonly PendingChange[],
): { readonly listed: readonly PendingChange[]; readonly more: { readonly more?: true } } =>
  truncateToFit([...changes.filter(isDestructiveChange), ...changes.filter((one) => !isDestructiveChange(one))]);

/** Keeps the leading items that fit in a row and sets `more` if any were dropped. */
export function truncateToFit<T>(all: readonly T[]): {
  readonly listed: readonly T[];
  readonly more: { readonly more?: true };
} {
  const listed = leadingItems(all, maxListLength, (one) => JSON.stringify(one).length);
  return { listed, more: listed.length < all.length ? { more: true } : {} };
}

/** The summary category of an action. State-only operations (import, forget, move) count as updates. */
export function countedAs({ action }: Pick<Effect, 'action'>): keyof Pending['counts'] {
  switch (action) {
    case 'import':
    case 'forget':
    case 'move':
    case 'no-op':
    case 'read':
      return 'update';
    default:
      return action;
  }
}
