/** The effects of removing ledger entries, used both to request approval and to check the removal against it. */

import type { Effect } from '../../model/approval/effect.ts';
import { type Entry, isIntent, type LedgerLine } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import type { Op } from '../../model/op/op.ts';
import { isKeptAfterMerge, type LiveResource } from '../../model/op/resource.ts';
import type { Run } from '../../model/run/run.ts';
import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { Holder } from '../../store/lease/claim.ts';
import { userPaths } from '../../store/lease/uses.ts';
import { compareKnown } from '../values/compare-known.ts';

/** Selects entries in removal order, which is the reverse of creation order. */
export const newestFirst = ({ entries }: LedgerLine, only: (entry: Entry) => boolean): Entry[] =>
  entries.filter(only).sort((a, b) => (a.sequence < b.sequence ? 1 : -1));

/** Whether live state differs from what Lockkeeper wrote. */
export const differsFromEntry = (entry: Entry, found: Fingerprint): boolean =>
  !isIntent(entry) && entry.kept === undefined && compareKnown(entry.fingerprint, found) === 'different';

/** Why a resource that Lockkeeper created is not deleted. Undefined if it is. */
export function whyLeft({ settings }: Run, op: Op, entry: Entry, live: LiveResource): string | undefined {
  if (live.moved) return 'moved outside Lockkeeper';
  if (op.retains?.(live)) return 'destroy: keep';
  if (settings.merged === undefined || !isKeptAfterMerge(entry)) return undefined;
  return settings.merged === 'yes' ? 'needed after the merge' : 'the pull request may have been merged';
}

export const deleteEffect = (entry: Entry, found: Fingerprint): Effect => ({
  ...entryEffect(entry, 'delete'),
  before: found,
});

/** Adds the previews that a protected removal affects. */
export const naming = (users: readonly Holder[], effect: Effect): Effect => ({ ...effect, paths: userPaths(users) });

export const restoreOriginalEffect = (entry: Entry, found: Fingerprint): Effect => ({
  ...entryEffect(entry, 'update'),
  before: found,
  ...(entry.original ? { after: entry.original.of } : {}),
});

export const entryAddress = ({ adapter, account, key }: Identity): string =>
  JSON.stringify([adapter, Object.entries(account).sort(), key]);

export const entryEffect = (entry: Entry, action: Effect['action']): Effect => ({
  address: entryAddress(entry),
  action,
  paths: [],
  waitsFor: [],
});
