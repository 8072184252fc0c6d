import { traitsOfKind } from '../../model/op/line-kind.ts';
import { isRemoval } from '../../model/run/purpose/run-kind.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { writerOf } from '../../store/ledger/written-by.ts';

/**
 * Whether an earlier round has changed a target, so that stopping the run would leave half a release. Recording an
 * unchanged line or a manual step does not count.
 */
export async function hasWritten({ table }: Pick<Ports, 'table'>, run: Run): Promise<boolean> {
  const own = (await readLedger(table, runScope(run))).filter(({ lastRun }) => lastRun === run.id);
  // Another run may have overwritten the lines since.
  if (own.length === 0) return run.progress.appliedUnder !== undefined;
  return (
    isRemoval(run.kind) ||
    own.some(({ entries }) => entries.some((entry) => !traitsOfKind(entry).isByHand && writerOf(entry) === run.id))
  );
}
