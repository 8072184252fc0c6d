/**
 * A deploy script can use a build without declaring it, as through a `latest` tag. A rollback may take back only one of
 * the two, so the script runs again when the build changes, even if its own inputs are the same.
 */

import type { CommandAttempt } from '../../model/ledger/command-entry.ts';
import { hasApprovedWrites } from '../../model/run/approved-work.ts';
import { hasPurpose } from '../../model/run/purpose.ts';
import { traitsOf } from '../../model/run/purpose-traits.ts';
import { isStaying } from '../../model/run/rollback.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { writerOf } from '../../store/ledger/written-by.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import { mayBuildFor } from '../rollback/order.ts';
import type { CommandContext } from './inputs.ts';

/** Reasons for a command to run. Empty unless this is a rollback, or the command last ran in one. */
export async function afterEarlierBuilds(
  { ports, scope, run, line }: CommandContext,
  own: CommandAttempt,
): Promise<string[]> {
  if (own.run === run.id || line.spec.needs.length === 0) return [];
  if (!hasPurpose(run, 'rollback'))
    return own.inRollback && !traitsOf(run).usesLiveCommits ? ['it last ran in a rollback'] : [];
  if (own.inRollback && own.commit !== run.commit && !isStaying(line.spec.rollback))
    return ['it last ran in another rollback'];
  const reasons: string[] = [];
  const earlier = new Set(line.spec.needs);
  for (const id of earlier) {
    const { spec, result } = (await readRunLine(ports.table, run.id, id)) ?? {};
    for (const needed of spec?.needs ?? []) earlier.add(needed);
    if (!spec || !mayBuildFor(spec, line.spec)) continue;
    const { entries = [] } = (await readLedgerLine(ports.table, scope, id)) ?? {};
    const hasWritten = entries.some(
      (entry) => writerOf(entry) === run.id || (entry.command?.last?.inRollback && entry.command.last.at > own.at),
    );
    const isDue =
      hasApprovedWrites(spec) ||
      result?.status === 'pending' ||
      result?.changes.some(({ kind }) => kind !== 'unchanged');
    // That rollback may have taken the stack back after the command.
    const cameLater = own.inRollback && entries.some((entry) => entry.stack && writerOf(entry) === own.run);
    if (hasWritten || isDue || cameLater) reasons.push(`${id} goes back before it`);
  }
  return reasons;
}
