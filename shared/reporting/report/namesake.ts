/** Finds the line that has an orphaned stack's name under another backend or cluster address. Pure. */

import { matchesStackKey, stackKey } from '../../model/iac/tool-work.ts';
import { isStackEntry, stackEntriesIn } from '../../model/kinds/stack.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';

interface Namesake {
  readonly line: string;
  /** A release's location names its cluster by UID, whatever the address. */
  readonly isSameRelease: boolean;
}

/** @param lines their results count too, because a plan records nothing in the ledger. */
export function findNamesake(
  orphan: Entry,
  ledger: readonly LedgerLine[],
  lines: readonly RunLine[],
): Namesake | undefined {
  if (!isStackEntry(orphan)) return undefined;
  const { backend: _backend, ...root } = orphan.record.root;
  const base = stackKey(root);
  const location = root.name === undefined ? undefined : orphan.record.observed?.location;
  const planned = lines.flatMap(({ spec, result }) =>
    result?.kind === 'stack' ? [{ ...result.record, line: spec.id, adapter: spec.adapter }] : [],
  );
  const recorded = ledger.flatMap(({ line, entries }) =>
    stackEntriesIn({ entries })
      .filter((entry) => !entry.orphan)
      .map(({ adapter, key, record }) => ({ line, adapter, key, observed: record.observed })),
  );
  const found = [...planned, ...recorded]
    .filter(({ adapter, key }) => adapter === orphan.adapter && key !== orphan.key && matchesStackKey(key, base))
    .map(({ line, observed }) => ({ line, isSameRelease: location !== undefined && observed?.location === location }));
  return found.find(({ isSameRelease }) => isSameRelease) ?? found[0];
}
