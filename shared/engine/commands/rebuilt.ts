/** A deploy script can use a build without any output, as through a `latest` tag. A rollback can part the two, so it then follows the build. */

import type { CommandAttempt } from '../../model/ledger/command-entry.ts';
import { hasPurpose } from '../../model/run/purpose.ts';
import { traitsOf } from '../../model/run/purpose-traits.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import { commandOf } from './entry.ts';
import type { CommandContext } from './inputs.ts';

/** Reasons for a command to run. Empty unless this is a rollback, or the command last ran in one. */
export async function afterEarlierBuilds(
  { ports, scope, run, line }: CommandContext,
  own: CommandAttempt,
): Promise<string[]> {
  const follows = hasPurpose(run, 'rollback') || (own.inRollback && !traitsOf(run).usesLiveCommits);
  if (!follows || own.run === run.id) return [];
  const reasons: string[] = [];
  const earlier = new Set(line.spec.needs);
  for (const id of earlier) {
    const { spec, result } = (await readRunLine(ports.table, run.id, id)) ?? {};
    for (const needed of spec?.needs ?? []) earlier.add(needed);
    if (!spec?.command) continue;
    const ledger = await readLedgerLine(ports.table, scope, spec.id);
    const last = ledger && commandOf(ledger)?.command.last;
    const hasRun = last?.run === run.id || (last && (last.inRollback || own.inRollback) && last.at > own.at);
    if (hasRun || result?.changes.some(({ as }) => as === 'run')) reasons.push(`${spec.id} runs before it`);
  }
  return reasons;
}
