/**
 * The table as a preview sees it (P16). Where production holds a resource, its claim replaces the previews' own, and
 * the previews become its users. The engine then treats production like any owner of a higher rank.
 */

import { together } from '../../async/together.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import type { Clock } from '../../ports/clock.ts';
import {
  absent,
  any,
  type Change,
  type Condition,
  equal,
  has,
  type Item,
  type Key,
  type OtherSide,
  type Table,
  type WriteResponse,
} from '../../ports/table.ts';
import { claimKey, leaseKey, ledgerKey, lineKey, scopePartition } from '../../table/keys.ts';
import type { Claim, Holder } from '../lease/claim.ts';
import { holdersOf, isClaimKey, ofProduction, withHolders } from './split-claim.ts';

/** Starts the `writeId` of a claim that production overrules, so that its writer does not take it for won. */
const overruled = 'production:';

export function yieldToProduction(table: Table, production: OtherSide, clock: Pick<Clock, 'now'>): Table {
  /** The partitions of the scopes that production's claims have named. Their leases and ledgers are read there. */
  const foreign = new Set<string>();
  const isForeign = ({ scope }: Holder): boolean => foreign.has(scopePartition(scope));

  /** Reads in the order of P4: claim, lease, ledger. */
  async function readProductionClaim(key: Key): Promise<Item | undefined> {
    const claim = await production.get(key);
    if (!claim) return undefined;
    const holders = holdersOf(claim);
    for (const { scope } of holders) foreign.add(scopePartition(scope));
    const { scope, line, writing } = claim as unknown as Claim;
    const lease = await production.get(leaseKey(scope));
    const isRunning = lease !== undefined && !lease['released'] && clock.now() <= Number(lease['expiresAt']);
    for (const holder of holders) {
      if (!(holder === holders[0] && isRunning) && !(await hasEntry(holder, key))) continue;
      const isOver = writing && (await production.get(lineKey(writing.run, line)))?.['result'] !== undefined;
      return withHolders(isOver ? { ...claim, writing: undefined } : claim, holder, holders);
    }
    return undefined;
  }

  async function hasEntry({ scope, line }: Holder, { pk }: Key): Promise<boolean> {
    const entries = ((await production.get(ledgerKey(scope, line)))?.['entries'] ?? []) as Identity[];
    return entries.some((entry) => claimKey(identityHash(entry)).pk === pk);
  }

  async function readClaim(key: Key): Promise<Item | undefined> {
    const [own, theirs] = await together([table.get(key), readProductionClaim(key)]);
    const isUse = own?.[ofProduction] === true;
    // mutation-point: sides.production-owns
    if (!theirs) return isUse ? undefined : own;
    const [owner, ...users] = holdersOf(theirs);
    const previews = own ? holdersOf(own).slice(isUse ? 1 : 0) : [];
    const writeId = `${isUse ? '' : overruled}${own?.['writeId'] ?? ''}`;
    return { ...withHolders(theirs, owner as Holder, [...users, ...previews]), writeId };
  }

  async function writeClaim(key: Key, change: Change, when: Condition): Promise<WriteResponse> {
    if (!('put' in change)) return table.write(key, change, onOwnItem(when));
    const claim = { ...change.put, ...key };
    const [owner, ...users] = holdersOf(claim) as [Holder, ...Holder[]];
    if (isForeign(owner)) {
      const previews = users.filter((user) => !isForeign(user));
      const put = { ...withHolders(claim, owner, previews), [ofProduction]: true };
      return table.write(key, previews.length > 0 ? { put } : { delete: true }, onOwnItem(when));
    }
    const response = await table.write(key, change, onOwnItem(when));
    // mutation-point: sides.read-after-claim
    return response.applied && (await readProductionClaim(key)) ? { applied: false } : response;
  }

  /** A stack of a preview is refused a state that one of production's has. */
  async function readStateListing(key: Key): Promise<Item | undefined> {
    const [own, theirs] = await together([table.get(key), production.get(key)]);
    const stacks = [own, theirs].flatMap((listing) => (listing?.['stacks'] ?? []) as Identity[]);
    if (!theirs || stacks.length === 0) return own;
    return { ...key, ...own, stacks: [...new Map(stacks.map((one) => [identityHash(one), one])).values()] };
  }

  return {
    otherSide: production,
    get(key) {
      if (isClaimKey(key)) return readClaim(key);
      if (key.pk.startsWith('STATE#')) return readStateListing(key);
      return foreign.has(key.pk) ? production.get(key) : table.get(key);
    },
    query: (pk, prefix, limit) => table.query(pk, prefix, limit),
    list: (query) => table.list(query),
    write: (key, change, when) => (isClaimKey(key) ? writeClaim(key, change, when) : table.write(key, change, when)),
  };
}

/** Turns a condition on the claim that was read into one on the previews' item. */
function onOwnItem(when: Condition): Condition {
  if (when.is === 'all' || when.is === 'any') return { ...when, of: when.of.map(onOwnItem) };
  if (when.is === 'absent') return any(absent, has(ofProduction));
  if (when.is !== 'equal' || when.attribute !== 'writeId' || !String(when.value).startsWith(overruled)) return when;
  return when.value === overruled ? absent : equal('writeId', String(when.value).slice(overruled.length));
}
