/** Whether a protected environment owns or uses a resource, in any plan or repository of the installation (P10). */

import { entryOf, type LedgerLine } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import type { Run } from '../../model/run/run.ts';
import type { Table } from '../../ports/table.ts';
import { inBatches } from '../../table/in-batches.ts';
import { scopeAddress } from '../../table/keys.ts';
import { readLedgerLine } from '../ledger/ledger-line.ts';
import { type Holder, readClaim } from './claim.ts';
import { holderLabel, ownedEntry, rankOf } from './uses.ts';

export interface Holding {
  /** Completes a sentence about the resource, such as `belongs to main (production), which is protected`. */
  readonly protection: string | undefined;
  /** Lockkeeper created the resource, instead of adopting it. */
  readonly isCreated: boolean;
}

export async function readHolding(table: Table, run: Run, identity: Identity): Promise<Holding> {
  const claim = await readClaim({ table }, identity);
  if (!claim) return { protection: undefined, isCreated: false };
  const holders = await inBatches([claim, ...(claim.users ?? [])], async (holder: Holder) => {
    const ledger = await readLedgerLine(table, holder.scope, holder.line);
    return { holder, ledger, entry: entryOf(ledger, identity) };
  });
  const owned = ownedEntry(holders[0]?.entry, claim);
  const [protection] = holders
    // A user without an entry is gone, except that a derived use of a stack never has one.
    .filter(({ holder, entry }) => holder === claim || entry || (owned && traitsOfKind(owned).isWhole))
    .flatMap(({ holder, ledger }) => {
      const how = protectionOf(run, holder, ledger);
      return how ? `${holder === claim ? 'belongs to' : 'is used by'} ${holderLabel(holder, run)}, which ${how}` : [];
    });
  return { protection, isCreated: owned !== undefined && owned.createdBy !== 'adopted' };
}

function protectionOf(run: Run, { scope }: Holder, ledger: LedgerLine | undefined): string | undefined {
  if (rankOf(scope, ledger, run) > 0) return 'is protected';
  const { repository, environment } = scopeAddress(scope);
  // Only that repository's policy could tell, and it may have changed since the line last ran.
  return repository === run.repository.id || environment === 'preview' ? undefined : 'may be protected';
}
