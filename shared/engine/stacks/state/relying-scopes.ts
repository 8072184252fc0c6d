/** Older versions let a release rely on another scope's unchanged stack. Such uses are derived from receipts and stored only in the claim (P10). */

import { together } from '../../../async/together.ts';
import type { Problem } from '../../../errors/error.ts';
import { stackEntriesIn } from '../../../model/kinds/stack.ts';
import type { Run } from '../../../model/run/run.ts';
import type { Table } from '../../../ports/table.ts';
import type { Claim, Holder } from '../../../store/lease/claim.ts';
import { holderLabels } from '../../../store/lease/uses.ts';
import { readHead } from '../../../store/ledger/head.ts';
import { readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { inBatches } from '../../../table/write.ts';

/** Names the scopes that still rely on a stack. A use ends when its scope is destroyed, or its line has a stack of its own. */
export async function relyingScopes(
  table: Table,
  run: Run,
  { users = [] }: Pick<Claim, 'users'>,
): Promise<string | undefined> {
  const live = await inBatches(users, async (user): Promise<Holder[]> => {
    const [head, ledger] = await together([readHead(table, user.scope), readLedgerLine(table, user.scope, user.line)]);
    return head && !head.tombstone && stackEntriesIn(ledger).length === 0 ? [user] : [];
  });
  return holderLabels(live.flat(), run) || undefined;
}

export const stackInUse = (label: string, scopes: string): Problem => ({
  code: 'OWNED_BY_OTHER_SCOPE',
  message: `Cannot apply ${label} without approval: it is used by ${scopes}.`,
  hint: 'Give this line its own `workspace`, such as `shop-${ctx.slug}`.',
});
