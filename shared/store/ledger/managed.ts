import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Table } from '../../ports/table.ts';
import { ledgerPrefix, scopePartition } from '../../table/keys.ts';

/** An unreadable ledger line counts as one resource, so the scope never looks empty. */
export async function countManagedResources({ table }: { readonly table: Table }, run: Run): Promise<number> {
  const items = await table.query(scopePartition(runScope(run)), ledgerPrefix);
  return items.reduce(
    (count, { entries }) =>
      count + (Array.isArray(entries) ? entries.filter((entry) => entry?.use !== true).length : 1),
    0,
  );
}
