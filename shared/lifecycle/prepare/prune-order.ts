import type { Problem } from '../../errors/error.ts';
import { orphanedDependants } from '../../model/kinds/orphaned-dependants.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { removedLine } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { listed } from '../../text/quoted.ts';

/** Refuses the prune of one line that must outlive another orphan. A prune of all lines removes dependants first. */
export function refuseOutOfOrder(
  { request }: Run,
  lines: readonly PhaseLine[],
  ledger: readonly LedgerLine[],
): readonly PhaseLine[] {
  const only = removedLine({ request });
  const dependants = only === undefined ? [] : orphanedDependants(ledger, only);
  const [first] = dependants;
  if (first === undefined) return lines;
  const refusal: Problem = {
    code: 'RESOURCE_IN_USE',
    message: `Line ${only} was kept: the removal of ${listed(dependants, 'and')} may need it.`,
    next: [
      { verb: 'prune', line: first, to: `remove ${first} first` },
      { verb: 'prune-all', to: 'remove all orphans in order' },
    ],
  };
  return lines.map((line) => (line.spec.id === only ? { ...line, spec: { ...line.spec, refusal } } : line));
}
