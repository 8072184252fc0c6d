/** A promoted deployment keeps the values it was built with, and the rebuild after a restore is only staged. */

import type { Step } from '../../errors/advice.ts';
import { reachable } from '../../model/config/reachable.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { purposeIf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import type { EntryFilter } from './selection.ts';

export interface Spared {
  /** Selects the entries that may still be deleted. */
  readonly removes: EntryFilter;
  /** Labels, each with the reason. */
  readonly kept: readonly string[];
  readonly next?: readonly Step[];
}

/** Why `undo --restore` and a rollback leave a promotion. */
export const staysPromoted =
  'it stays live with the values it was built with; promote the staged rebuild, or apply the reverted plan';

/** Keeps a run that restores from deleting what the live deployment may use. */
export async function spareLiveResources(
  ports: Pick<Ports, 'registry' | 'table'>,
  run: Run,
  line: LedgerLine,
  removes: EntryFilter,
): Promise<Spared> {
  const restoring = purposeIf(run, 'undo')?.restore === true || run.settings.rollback === 'restore';
  if (!restoring || run.environment === 'preview' || !line.entries.some(removes)) return { removes, kept: [] };
  const ledger = await readLedger(ports.table, runScope(run));
  const promotions = ledger
    .flatMap(({ entries }) => entries)
    .filter(({ adapter, op }) => ports.registry.find(adapter, op)?.promotes !== undefined);
  if (promotions.length === 0 || !buildInputs(ports, ledger).has(line.line)) return { removes, kept: [] };
  const isLive: EntryFilter = (entry) => promotions.some((promotion) => isPromotedSince(promotion, entry));
  const live = line.entries.filter((entry) => removes(entry) && isLive(entry));
  const next = live.map(
    ({ label, run: id }): Step => ({ verb: 'undo', run: id, to: `remove ${label}`, first: 'promote the rebuild' }),
  );
  return {
    removes: (entry) => removes(entry) && !isLive(entry),
    kept: live.map(({ label }) => `${label} (the promoted deployment may use it)`),
    ...(next.length > 0 && { next }),
  };
}

/** The creating run's own promotion counts only if it finished. */
const isPromotedSince = ({ updatedBy, expectedFingerprint, previous }: Entry, created: Entry): boolean =>
  updatedBy === created.run
    ? expectedFingerprint === undefined
    : previous === undefined || previous.fence > created.fence;

/** The lines that deployed values depend on, directly or not. */
function buildInputs({ registry }: Pick<Ports, 'registry'>, ledger: readonly LedgerLine[]): ReadonlySet<string> {
  const needsOf = new Map(ledger.map(({ line, needs }) => [line, needs]));
  const direct = ledger.filter(({ adapter, op }) => registry.find(adapter, op)?.redeploy).flatMap(({ needs }) => needs);
  return reachable(direct, (line) => needsOf.get(line));
}
