import type { Entry } from '../../../shared/model/ledger/entry.ts';
import { identityHash } from '../../../shared/model/ledger/identity.ts';
import type { Item } from '../../../shared/ports/table.ts';
import type { Holder } from '../../../shared/store/lease/claim.ts';
import { entriesOfItem } from './entries.ts';

/**
 * The entries of a ledger item that should own their claim (P10). The others are listed in the claim as users, or are uses of a resource that
 * its protected owner has deleted.
 */
export function withoutUses(items: readonly Item[], line: Item): Entry[] {
  const isLine = ({ scope, line: id }: Holder) => `SCOPE#${scope}` === line.pk && id === line['line'];
  return entriesOfItem(line).filter((entry) => {
    const claim = items.find(({ pk }) => pk === `CLAIM#${identityHash(entry)}`);
    if (!claim) return !entry.use;
    return !((claim['users'] ?? []) as Holder[]).some(isLine);
  });
}
