import { hasDestroyCommand } from './command-entry.ts';
import type { LedgerLine } from './entry.ts';

/** The lines whose orphans run a program when they are removed, and may need this line for it. */
export const orphanedDependants = (ledger: readonly LedgerLine[], needed: string): string[] =>
  ledger
    .filter(({ line, needs }) => line !== needed && needs.includes(needed))
    .filter(({ entries }) =>
      entries.some((entry) => entry.orphan && !entry.command?.inherited && (entry.stack || hasDestroyCommand(entry))),
    )
    .map(({ line }) => line);
