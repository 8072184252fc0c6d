/** A deploy script can use a build without any output, as through a `latest` tag. If the build goes back, it runs again. */

import type { CommandAttempt } from '../../model/ledger/command-entry.ts';
import { hasPurpose } from '../../model/run/purpose.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { commandOf } from './entry.ts';
import type { CommandContext } from './inputs.ts';

/** Reasons for a command to run. Empty outside a rollback. */
export async function afterEarlierBuilds(
  { ports, scope, run, needs }: CommandContext,
  own: CommandAttempt,
): Promise<string[]> {
  if (!hasPurpose(run, 'rollback') || own.run === run.id) return [];
  const reasons: string[] = [];
  for (const { spec, result } of needs) {
    if (!spec.command || result?.stays || spec.rollback?.role === 'forward-only') continue;
    const ledger = await readLedgerLine(ports.table, scope, spec.id);
    const last = ledger && commandOf(ledger)?.command.last;
    const hasRun = last?.run === run.id || (last?.commit === run.commit && last.at > own.at);
    if (hasRun || result?.changes.some(({ as }) => as === 'run')) reasons.push(`${spec.id} goes back before it`);
  }
  return reasons;
}
