/**
 * Finds the stacks that may use a state, across the installation. An item only names identities. Their claims lead to the ledger entries, which
 * decide, so a stale name is harmless and a transfer needs no update.
 */

import { together } from '../../async/together.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { isPlainMap } from '../../json/json-value.ts';
import { isDistinctive, shortDigest } from '../../model/iac/state-facts.ts';
import { stackEntriesIn } from '../../model/kinds/stack.ts';
import { entryOf, type LedgerLine } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import { type KnownState, knownState, type StackEntry } from '../../model/ledger/stack-entry.ts';
import { absent, equal, type Key } from '../../ports/table.ts';
import { assertReadableItem } from '../../table/damaged.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { inBatches, type Writer, write } from '../../table/write.ts';
import { listHeads } from '../ledger/head.ts';
import { readLedger, readLedgerLine } from '../ledger/ledger-line.ts';
import { readClaim } from './claim.ts';
import type { LeasePorts } from './lease.ts';

/** A stack's entry and the line that owns it. `scope` is a scope key. */
export interface StateHolder {
  readonly scope: string;
  readonly line: string;
  readonly entry: StackEntry;
}

const indexKey = (...parts: readonly string[]): Key => ({ pk: `STATE#${shortDigest(parts)}`, sk: 'STATE' });

/** Equal for the scopes of one repository that differ only in their plan. */
export const withoutPlan = (scope: string): string => scope.split('#').toSpliced(1, 1).join('#');

/** A migration can change both location and lineage, so a state is also listed under one of its resources. Ids repeat between environments. */
export function stateKeys({ location, lineage, resources = [] }: KnownState, scope: string): Key[] {
  const resource = resources.find(isDistinctive);
  return [
    ...(location === undefined ? [] : [indexKey('location', location)]),
    ...(lineage === undefined ? [] : [indexKey('lineage', lineage)]),
    ...(resource === undefined ? [] : [indexKey('resource', withoutPlan(scope), resource)]),
  ];
}

interface Listing {
  readonly stacks: readonly Identity[];
  /** Names a state that a destroy deleted while other stacks were listed. */
  readonly deleted?: string;
  readonly writeId?: string;
}

async function readListing({ table }: Writer, key: Key): Promise<Listing> {
  const item = await table.get(key);
  if (!item) return { stacks: [] };
  assertReadableItem(
    item,
    `The state index ${item.pk}`,
    1,
    ({ stacks }) => Array.isArray(stacks) && stacks.every(isPlainMap),
    [
      `Restore the item ${item.pk} ${item.sk} from a backup; no receipt holds it. Without a backup, see "Restore a state index" in docs/reference/state.md.`,
    ],
  );
  return item as unknown as Listing;
}

async function saveListing(
  ports: Writer,
  key: Key,
  { writeId, deleted }: Listing,
  stacks: readonly Identity[],
): Promise<boolean> {
  const put = {
    stacks: stacks.map(({ adapter, account, key: name }) => ({ adapter, account, key: name })),
    ...definedFields({ deleted }),
  };
  return (
    await write(
      ports,
      key,
      stacks.length === 0 ? { delete: true } : { put },
      writeId === undefined ? absent : equal('writeId', writeId),
    )
  ).won;
}

export async function readHolder(ports: LeasePorts, identity: Identity): Promise<StateHolder | undefined> {
  const claim = await readClaim(ports, identity);
  const entry = claim && entryOf(await readLedgerLine(ports.table, claim.scope, claim.line), identity);
  // Only stacks are listed, or asked for.
  return claim && entry && { scope: claim.scope, line: claim.line, entry: entry as StackEntry };
}

async function holdersExcept(ports: LeasePorts, stacks: readonly Identity[], own: Identity): Promise<StateHolder[]> {
  const others = new Map(stacks.map((one) => [identityHash(one), one]));
  others.delete(identityHash(own));
  return (await inBatches([...others.values()], (one) => readHolder(ports, one))).filter(
    (holder) => holder !== undefined,
  );
}

/** The other stacks that are listed under any of the keys. */
export async function readStateHolders(ports: LeasePorts, keys: readonly Key[], own: Identity): Promise<StateHolder[]> {
  const listed = (await together(keys.map((key) => readListing(ports, key)))).flatMap(({ stacks }) => stacks);
  return holdersExcept(ports, listed, own);
}

/**
 * Lists a stack under each key by compare-and-swap. Save its entry first: of two lines that start on one state, the second then sees the first.
 * @param refuse given the stacks that are listed already, returns a reason not to join them.
 */
export async function listStack<Refusal>(
  ports: LeasePorts,
  keys: readonly Key[],
  own: Identity,
  refuse?: (others: readonly StateHolder[]) => Promise<Refusal | undefined>,
): Promise<Refusal | undefined> {
  for (const key of keys) {
    for (let isListed = false; !isListed;) {
      const listing = await readListing(ports, key);
      if (listing.stacks.some((one) => identityHash(one) === identityHash(own))) break;
      const others = await holdersExcept(ports, listing.stacks, own);
      const refusal = await refuse?.(others);
      if (refusal !== undefined) return refusal;
      isListed = await saveListing(ports, key, listing, [...others.map(({ entry }) => entry), own]);
    }
  }
  return undefined;
}

/** Tidies up once. If another write comes first, that write or a later one drops the name. */
export async function unlistStack(ports: Writer, keys: readonly Key[], own: Identity): Promise<void> {
  await together(
    keys.map(async (key) => {
      const listing = await readListing(ports, key);
      const others = listing.stacks.filter((one) => identityHash(one) !== identityHash(own));
      if (others.length < listing.stacks.length) await saveListing(ports, key, listing, others);
    }),
  );
}

/** The halves of a split state have one lineage, so the location is part of the name. */
const nameOf = ({ location, lineage }: KnownState): string => shortDigest([location, lineage]);

/** Tells the other stacks of a state, such as a root's entry from before it moved, that a destroy deleted its workspace. Safe to repeat. */
export async function noteDeleted(ports: Writer, state: KnownState, scope: string, own: Identity): Promise<void> {
  if (state.lineage === undefined) return;
  const deleted = nameOf(state);
  await together(
    stateKeys({ ...state, resources: [] }, scope).map(async (key) => {
      for (;;) {
        const listing = await readListing(ports, key);
        const isAlone = listing.stacks.every((one) => identityHash(one) === identityHash(own));
        if (isAlone || (await saveListing(ports, key, { ...listing, deleted }, listing.stacks))) return;
      }
    }),
  );
}

/** See {@link noteDeleted}. */
export async function wasDeleted(ports: Writer, state: KnownState, scope: string): Promise<boolean> {
  const listings = await together(stateKeys({ ...state, resources: [] }, scope).map((key) => readListing(ports, key)));
  return listings.some(({ deleted }) => deleted === nameOf(state));
}

/** Lists each stack of a scope's ledger under its recorded state. */
export async function listRecordedStacks(
  ports: LeasePorts,
  scope: string,
  ledger: readonly LedgerLine[],
  identityOf: (entry: StackEntry) => Identity = (entry) => entry,
): Promise<void> {
  for (const entry of ledger.flatMap(stackEntriesIn))
    await listStack(ports, stateKeys(knownState(entry.record), scope), identityOf(entry));
}

/** Lists the stacks that earlier versions recorded, once per repository. Needs the `repo` index. */
export async function listEarlierStacks(ports: LeasePorts, repository: string): Promise<void> {
  const done = indexKey('listed', repository);
  if (await ports.table.get(done)) return;
  const heads = await listHeads(ports.table, repository);
  await inBatches(heads, async ({ address }) => {
    const scope = scopeKey(address as ScopeAddress);
    await listRecordedStacks(ports, scope, await readLedger(ports.table, scope));
  });
  await write(ports, done, { put: { stacks: [] } }, absent);
}
