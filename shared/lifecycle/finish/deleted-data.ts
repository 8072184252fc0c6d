import { commandEntryIn, commandSettingsOf } from '../../model/kinds/command.ts';
import { hasDestroyCommand } from '../../model/ledger/command-entry.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';

/** Leaves out each migration or seed whose databases are all gone, because its changes went with them. */
export function withoutDeletedData(ledger: readonly LedgerLine[], lines: readonly RunLine[]): readonly LedgerLine[] {
  const isGone = (id: string): boolean => !ledger.some(({ line, entries }) => line === id && entries.length > 0);
  return ledger.filter((recorded) => {
    const spec = lines.find((line) => line.spec.id === recorded.line)?.spec;
    const used = (spec && commandSettingsOf(spec)?.databases?.used) ?? [];
    const record = commandEntryIn(recorded)?.record;
    // Only a line with `migrations` or `once` has addresses.
    const addresses = record?.last?.addresses ?? (spec?.params['connects_to'] ? [] : undefined);
    // A line with `destroy` has made something else.
    if (!record || !addresses || hasDestroyCommand(record) || used.length === 0) return true;
    const hasFurtherDatabase = new Set(addresses).size > used.length;
    return hasFurtherDatabase || !used.every(isGone);
  });
}
