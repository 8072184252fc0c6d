/** A deploy script can use a build without any output, as through a `latest` tag. If the build goes back, it runs again. */

import type { CommandAttempt } from '../../model/ledger/command-entry.ts';
import { hasPurpose } from '../../model/run/purpose.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import { commandOf } from './entry.ts';
import type { CommandContext } from './inputs.ts';

/** Reasons for a command to run. Empty outside a rollback. */
export async function afterEarlierBuilds(
  { ports, scope, run, line }: CommandContext,
  own: CommandAttempt,
): Promise<string[]> {
  if (!hasPurpose(run, 'rollback') || own.run === run.id) return [];
  const reasons: string[] = [];
  const earlier = new Set(line.spec.needs);
  for (const id of earlier) {
    const { spec, result } = (await readRunLine(ports.table, run.id, id)) ?? {};
    for (const needed of spec?.needs ?? []) earlier.add(needed);
    if (!spec?.command) continue;
    const ledger = await readLedgerLine(ports.table, scope, spec.id);
    const last = ledger && commandOf(ledger)?.command.last;
    const wentBack = last?.commit === run.commit && last.run !== spec.rollback?.released?.run;
    const hasRun = last?.run === run.id || (wentBack && last.at > own.at);
    if (hasRun || result?.changes.some(({ as }) => as === 'run')) reasons.push(`${spec.id} goes back before it`);
  }
  return reasons;
}
