/** Finds commands that ran in a rollback before one of their dependencies went back. Uses the ledger, so it works across stages and runs. */

import type { CommandAttempt, CommandEntry } from '../../model/ledger/command-entry.ts';
import { entriesOfKind, type LedgerLine } from '../../model/ledger/entry.ts';
import { writerOf } from './written-by.ts';

export const writersOf = (line: LedgerLine | undefined): string =>
  (line?.entries ?? [])
    .flatMap((entry) => writerOf(entry) ?? [])
    .sort()
    .join();

export const isWrittenSince = ({ inRollback }: CommandAttempt, dependency: LedgerLine): boolean =>
  inRollback !== undefined &&
  Object.hasOwn(inRollback.after, dependency.line) &&
  inRollback.after[dependency.line] !== writersOf(dependency);

/** The ids of the command lines that have a dependency which was written after they ran in a rollback. */
export function commandsRunFirst(ledger: readonly LedgerLine[]): string[] {
  const ranFirst = ({ orphan, record: { last } }: CommandEntry): boolean =>
    !orphan && last?.outcome === 'succeeded' && ledger.some((other) => isWrittenSince(last, other));
  return ledger.filter((line) => entriesOfKind('command', line).some(ranFirst)).map(({ line }) => line);
}
