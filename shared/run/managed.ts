import type { Table } from '../ports/table.ts';
import { ledgerPrefix, scopePartition } from '../table/keys.ts';
import type { Run } from './items.ts';
import { runScope } from './run-scope.ts';

/** An unreadable ledger line counts as one resource, so the scope never looks empty. */
export async function countManagedResources({ table }: { readonly table: Table }, run: Run): Promise<number> {
  const items = await table.query(scopePartition(runScope(run)), ledgerPrefix);
  return items.reduce((count, { entries }) => count + (Array.isArray(entries) ? entries.length : 1), 0);
}
