/** Claims are found through the ledgers' entries, and only name the scopes that are copied. */

import { definedFields } from '../../../shared/json/defined-fields.ts';
import { identityIn, rehomeEntry } from '../../../shared/lifecycle/transfer/rehome-entry.ts';
import { entryCodec } from '../../../shared/model/ledger/codec.ts';
import { type Entry, entryOf, isOneTimeEntry } from '../../../shared/model/ledger/entry.ts';
import { identityHash } from '../../../shared/model/ledger/identity.ts';
import type { Item } from '../../../shared/ports/table.ts';
import { type Claim, type Holder, isAbandoned, isSameHolder, readClaim } from '../../../shared/store/lease/claim.ts';
import { readLedgerLine } from '../../../shared/store/ledger/ledger-line.ts';
import { holdersOf, splitClaim, withHolders } from '../../../shared/store/sides/split-claim.ts';
import { claimKey, scopeAddress, scopeKey, scopeText } from '../../../shared/table/keys.ts';
import { inBatches, write } from '../../../shared/table/write.ts';
import { keysOfPart } from './carry-keys.ts';
import type { Part } from './copy-end.ts';
import type { StoredScope } from './read-scopes.ts';
import { contentOf, partFor, type Transfer, unchangedSince } from './transfer.ts';

/** A resource's claim as the target will store it. */
export interface CopiedClaim {
  /** In the target's terms. Only its identity and label count. */
  readonly entry: Entry;
  readonly items: readonly (readonly [Part, Item])[];
  /** Why the resource cannot leave the source. */
  readonly conflict?: string;
}

interface Holding extends Holder {
  readonly from: StoredScope;
  readonly entry: Entry;
}

export async function convertClaims(transfer: Transfer): Promise<CopiedClaim[]> {
  const holdings = transfer.scopes.flatMap((from) =>
    from.ledger.flatMap(({ line, entries }) =>
      entries
        .filter((entry) => !isOneTimeEntry(entry))
        .map((entry) => ({ scope: scopeKey(from.at), line, from, entry })),
    ),
  );
  const byIdentity = Map.groupBy(holdings, ({ entry }) => identityHash(entry));
  const scopes = new Map(transfer.scopes.map((scope) => [scopeKey(scope.at), scope]));
  return inBatches([...byIdentity.values()], (holders) => convertClaim(transfer, scopes, holders));
}

async function convertClaim(
  transfer: Transfer,
  scopes: ReadonlyMap<string, StoredScope>,
  holdings: readonly Holding[],
): Promise<CopiedClaim> {
  const { source, target } = transfer;
  const held = (holdings[0] as Holding).entry;
  const entry = { ...held, ...identityIn(target.repository.id, held) };
  const claims = (
    await inBatches(source.parts, async (part) => ({ part, claim: await readClaim(part.store, held) }))
  ).flatMap(({ part, claim }) => (claim ? [{ part, claim }] : []));
  for (const { part, claim } of claims) {
    const stranger = await findStranger(part, claim, held, source.repository.id);
    if (stranger)
      return {
        entry,
        items: [],
        conflict: `${held.label} is shared with ${holderText(stranger)}, which stays behind.`,
      };
  }
  // Each side speaks only for its own scopes, and production comes first.
  const holders = claims.flatMap(({ part, claim }) =>
    [...(holdings.some((one) => isSameHolder(one, claim)) ? [claim] : []), ...(claim.users ?? [])].filter(
      ({ scope }) => scopes.get(scope)?.part === part,
    ),
  );
  const [first] = holders;
  if (!first) return { entry, items: [] };
  const moved = ({ scope, line }: Holder): Holder => ({
    scope: scopeKey({ ...scopeAddress(scope), repository: target.repository.id }),
    line,
  });
  const partOf = (scope: string): Part => {
    const { part, at } = scopes.get(
      scopeKey({ ...scopeAddress(scope), repository: source.repository.id }),
    ) as StoredScope;
    return partFor(transfer, part, at.environment);
  };
  const decided = claims.find(({ claim }) => claim === first);
  const [from, to] = [decided?.part, partOf(first.scope)].map((part) => part && keysOfPart(part).sealing);
  const handed =
    decided?.claim.handed && from && to && rehomeEntry(decided.claim.handed, target.repository.id, from, to);
  // A use whose owner is gone keeps an abandoned claim, as after a recovery.
  const owner = decided ? moved(first) : { scope: 'none', line: 'none' };
  const { adapter, account, key } = entry;
  const content = {
    identity: { adapter, account, key },
    ...definedFields({ handed: handed && entryCodec.encode(handed) }),
  };
  const item = withHolders({ ...claimKey(identityHash(entry)), ...owner, ...content }, owner, holders.map(moved));
  if (target.parts.length === 1) return { entry, items: [[target.parts[0], item]] };
  const sides = splitClaim(item, (scope) =>
    scope !== 'none' && partOf(scope).side === 'production' ? 'production' : 'preview',
  );
  const items = target.parts.flatMap((part) => {
    const own = sides[part.side === 'preview' ? 'preview' : 'production'];
    return own ? [[part, own] as const] : [];
  });
  return { entry, items };
}

/** A holder in another repository that still has the resource in its ledger. */
async function findStranger(part: Part, claim: Claim, entry: Entry, repository: string): Promise<Holder | undefined> {
  for (const { scope, line } of [claim, ...(claim.users ?? [])]) {
    const isOwn = scopeAddress(scope).repository === repository;
    if (!isOwn && entryOf(await readLedgerLine(part.store.table, scope, line), entry)) return { scope, line };
  }
  return undefined;
}

const holderText = ({ scope, line }: Holder): string => `line ${line} of ${scopeText(scope)}`;

/** Whether the copy replaces the ledger of this scope of the target. */
const isReplaced = ({ scopes, target }: Transfer, scope: string): boolean =>
  scopes.some(({ at }) => scopeKey({ ...at, repository: target.repository.id }) === scope);

/** Names the line of the target that manages the resource already. */
export async function findClaimConflict(transfer: Transfer, { entry }: CopiedClaim): Promise<string | undefined> {
  for (const { store } of transfer.target.parts) {
    const claim = await readClaim(store, entry);
    // mutation-point: move.claim-conflict
    if (claim && !isReplaced(transfer, claim.scope) && !(await isAbandoned(store, claim, entry)))
      return `${entry.label} is already managed by ${holderText(claim)} in ${transfer.target.name}.`;
  }
  return undefined;
}

/**
 * Write the ledgers first, or the claim would count as abandoned. The target's other repositories go on meanwhile, so
 * the check is repeated, and their uses are kept. Returns the conflict, if there is one now.
 */
export async function writeClaim(transfer: Transfer, claim: CopiedClaim): Promise<string | undefined> {
  for (const [{ store }, item] of claim.items) {
    const key = { pk: item.pk, sk: item.sk };
    for (let isWritten = false; !isWritten;) {
      const found = await store.table.get(key);
      const conflict = await findClaimConflict(transfer, claim);
      if (conflict !== undefined) return conflict;
      const [owner, ...users] = holdersOf(item) as [Holder, ...Holder[]];
      const others = (found ? holdersOf(found).slice(1) : []).filter(({ scope }) => !isReplaced(transfer, scope));
      const put = contentOf(withHolders(item, owner, [...users, ...others]));
      isWritten = (await write(store, key, { put }, unchangedSince(found))).won;
    }
  }
  return undefined;
}
