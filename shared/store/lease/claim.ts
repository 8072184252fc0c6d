import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import { absent, all, equal } from '../../ports/condition.ts';
import type { Item } from '../../ports/table.ts';
import { assertReadableItem, isText } from '../../table/damaged.ts';
import { claimKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { readLedgerLine } from '../ledger/ledger-line.ts';
import { isLive, type LeasePorts, readLease } from './lease.ts';

/** The global record saying which scope and line own an identity. */
export interface Claim {
  readonly scope: string;
  readonly line: string;
  readonly writeId: string;
}

export type ClaimResult = { readonly ours: true; readonly writeId: string } | { readonly ours: false; readonly owner: Claim };

const sameOwner = (claim: Claim, scope: string, line: string): boolean => claim.scope === scope && claim.line === line;

// mutation-point: claim.read
export async function readClaim(ports: LeasePorts, identity: Identity): Promise<Claim | undefined> {
  return claimOf(await ports.table.get(claimKey(identityHash(identity))));
}

/**
 * Claims an identity before it is recorded or written (P4). Retaking our own claim renews its `writeId`, so that a competitor that read the
 * old one cannot take it. Another owner's claim is taken only if that owner has no entry for it and is inactive: another scope without a live
 * lease, or an idle line in our scope.
 * @param isIdle whether a line in our scope is absent from our run.
 */
export async function takeClaim(
  ports: LeasePorts,
  identity: Identity,
  scope: string,
  line: string,
  isIdle: (line: string) => Promise<boolean> = async () => false,
): Promise<ClaimResult> {
  const key = claimKey(identityHash(identity));
  // mutation-point: claim.take
  const owner = { scope, line, identity: { ...identity } };
  for (;;) {
    const claim = await readClaim(ports, identity);
    const mayTake = claim === undefined || sameOwner(claim, scope, line) || (await isReclaimable(ports, claim, identity, scope, isIdle));
    // mutation-point: claim.refuse-other-owner
    if (!mayTake) return { ours: false, owner: claim };
    const taken = await write(ports, key, { put: owner }, claim ? equal('writeId', claim.writeId) : absent);
    if (taken.won) return { ours: true, writeId: taken.writeId };
  }
}

/** Within our own scope, the lease's fence stops late workers from adding an entry. */
async function isReclaimable(ports: LeasePorts, claim: Claim, identity: Identity, scope: string, isIdle: (line: string) => Promise<boolean>): Promise<boolean> {
  if (claim.scope !== scope) return isAbandoned(ports, claim, identity);
  return (await isIdle(claim.line)) && !(await hasEntry(ports, claim, identity));
}

/**
 * Order matters: read the claim, the lease, then the ledger line, all with strong consistency. Reading the ledger first could miss an entry
 * recorded just before the lease expires (P4).
 */
export async function isAbandoned(ports: LeasePorts, claim: Claim, identity: Identity): Promise<boolean> {
  // mutation-point: claim.check-lease
  if (isLive(await readLease(ports, claim.scope), ports.clock.now())) return false;
  // mutation-point: claim.check-entry
  return !(await hasEntry(ports, claim, identity));
}

async function hasEntry(ports: LeasePorts, claim: Claim, identity: Identity): Promise<boolean> {
  const line = await readLedgerLine(ports.table, claim.scope, claim.line);
  const wanted = identityHash(identity);
  // mutation-point: claim.intent-counts
  return line?.entries.some((entry) => identityHash(entry) === wanted) === true;
}

/** Moves a claim to another line or scope, if it has not changed since it was read. */
export async function moveClaim(ports: LeasePorts, identity: Identity, seen: Claim, line: string, scope: string = seen.scope): Promise<boolean> {
  const key = claimKey(identityHash(identity));
  const { adapter, account } = identity;
  const owner = { scope, line, identity: { adapter, account, key: identity.key } };
  const result = await write(ports, key, { put: owner }, equal('writeId', seen.writeId));
  return result.won;
}

/** Deletes a claim if it still has the `writeId` read before its entry was removed. Matching on the owner could delete a later run's claim. */
export async function dropClaim(ports: LeasePorts, identity: Identity, seen: Claim): Promise<void> {
  // mutation-point: claim.drop-condition
  await write(ports, claimKey(identityHash(identity)), { delete: true }, all(equal('writeId', seen.writeId)));
}

function claimOf(item: Item | undefined): Claim | undefined {
  if (item) assertReadableItem(item, `The claim ${item.pk}`, 1, ({ scope, line, writeId }) => isText(scope) && isText(line) && isText(writeId));
  return item && { scope: item['scope'] as string, line: item['line'] as string, writeId: item['writeId'] as string };
}
