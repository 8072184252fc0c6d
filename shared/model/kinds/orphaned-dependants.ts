import { type Entry, isOrphan, type LedgerLine } from '../ledger/entry.ts';
import { describeEntry } from './entry-kinds.ts';

/** The lines whose orphans run a program when they are removed, and may need this line for it. */
export const orphanedDependants = (ledger: readonly LedgerLine[], needed: string): string[] =>
  ledger
    .filter(({ line, needs }) => line !== needed && needs.includes(needed))
    .filter(({ entries }) => entries.some(isOrphanWithProgram))
    .map(({ line }) => line);

function isOrphanWithProgram(entry: Entry): boolean {
  const { removal, awaits } = describeEntry(entry);
  return isOrphan(entry) && removal === 'program' && awaits === undefined;
}
