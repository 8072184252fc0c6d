import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { Table } from '../../ports/table.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { inBatches } from '../../table/write.ts';
import { listHeads } from '../ledger/head.ts';
import { readLedger } from '../ledger/ledger-line.ts';

export interface OccupiedScope {
  readonly address: ScopeAddress;
  /** The lines that have resources. */
  readonly lines: readonly LedgerLine[];
}

/** A repository's scopes that have resources, in every plan and environment. */
export async function occupiedScopes(table: Table, repository: string): Promise<OccupiedScope[]> {
  const heads = await listHeads(table, repository);
  const scopes = await inBatches(heads, async (head) => {
    const address = head['address'] as ScopeAddress;
    return { address, lines: (await readLedger(table, scopeKey(address))).filter(({ entries }) => entries.length > 0) };
  });
  return scopes.filter(({ lines }) => lines.length > 0);
}
