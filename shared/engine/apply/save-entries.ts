import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import { withinSize } from '../../model/ledger/previous-value.ts';
import { maxLineBytes, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { ApplyContext } from '../inspect/apply-context.ts';

/** Merges entries into the line's ledger item by identity, keeping their order of creation. */
export async function saveEntries(job: ApplyContext, entries: readonly Entry[]): Promise<LedgerLine> {
  const changed = new Map(entries.map((entry) => [identityHash(entry), entry]));
  const kept = job.ledger.entries.map((entry) => take(changed, identityHash(entry)) ?? entry);
  const { adapter, op, needs } = job.line.spec;
  return saveLedgerLine(job.world, job.scope, job.tenure, job.run.id, job.ledger, {
    entries: withinSize([...kept, ...changed.values()], maxLineBytes),
    adapter,
    op,
    needs,
  });
}

function take<V>(map: Map<string, V>, key: string): V | undefined {
  const value = map.get(key);
  map.delete(key);
  return value;
}
