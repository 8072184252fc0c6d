import { codec } from '../../json/codec.ts';
import { isPlainMap } from '../../json/json-value.ts';
import { entryCodec } from '../../model/ledger/codec.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import { isEntry } from '../../model/ledger/stored-shape.ts';
import { absent, all, equal, type Item } from '../../ports/table.ts';
import { assertReadableItem, isText } from '../../table/damaged.ts';
import { claimKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { readLedgerLine } from '../ledger/ledger-line.ts';
import { isLive, type LeasePorts, readLease } from './lease.ts';

/** A line that owns or uses a resource. `scope` is a scope key. */
export interface Holder {
  readonly scope: string;
  readonly line: string;
}

/** The global record saying which line owns an identity, and which others use it (P10). */
export interface Claim extends Holder {
  readonly writeId: string;
  readonly users?: readonly Holder[];
  /** The former owner's entry, until the new owner has copied it to its ledger. */
  readonly handed?: Entry;
  /** The owner's job may write or delete the resource until `until`, epoch ms. No use starts meanwhile. */
  readonly writing?: { readonly run: string; readonly until: number };
}

const claimCodec = codec<Claim>({ handed: entryCodec });

export type ClaimResult =
  | { readonly ours: true; readonly writeId: string; readonly users?: readonly Holder[] }
  | { readonly ours: false; readonly owner: Claim };

export const isSameHolder = (a: Holder | undefined, b: Holder): boolean => a?.scope === b.scope && a.line === b.line;

export const isUser = (claim: Claim | undefined, holder: Holder): boolean =>
  claim?.users?.some((user) => isSameHolder(user, holder)) === true;

// mutation-point: claim.read
export async function readClaim(ports: Pick<LeasePorts, 'table'>, identity: Identity): Promise<Claim | undefined> {
  return claimOf(await ports.table.get(claimKey(identityHash(identity))));
}

export const readClaimByHash = async ({ table }: Pick<LeasePorts, 'table'>, hash: string): Promise<Claim | undefined> =>
  claimOf(await table.get(claimKey(hash)));

/**
 * Claims an identity before it is recorded or written (P4). Retaking our own claim renews its `writeId`, so that a competitor that read the
 * old one cannot take it. Another owner's claim is taken only if that owner has no entry for it and is inactive: another scope without a live
 * lease, or an idle line in our scope.
 * @param isIdle whether a line in our scope is absent from our run.
 * @param writing set if the caller is about to write to the resource.
 */
export async function takeClaim(
  ports: LeasePorts,
  identity: Identity,
  scope: string,
  line: string,
  isIdle: (line: string) => Promise<boolean> = async () => false,
  writing?: Claim['writing'],
): Promise<ClaimResult> {
  // mutation-point: claim.take
  const owner = { scope, line, ...(writing && { writing }) };
  for (;;) {
    const claim = await readClaim(ports, identity);
    const mayTake =
      claim === undefined || isSameHolder(claim, owner) || (await isReclaimable(ports, claim, identity, scope, isIdle));
    // mutation-point: claim.refuse-other-owner
    if (!mayTake) return { ours: false, owner: claim };
    const kept = claim && (isSameHolder(claim, owner) ? withoutMark(claim) : { users: claim.users ?? [] });
    const taken = await saveClaim(ports, identity, claim, { ...kept, ...owner });
    if (taken) return { ours: true, writeId: taken.writeId, ...(taken.users && { users: taken.users }) };
  }
}

/** Within our own scope, the lease's fence stops late workers from adding an entry. */
async function isReclaimable(
  ports: LeasePorts,
  claim: Claim,
  identity: Identity,
  scope: string,
  isIdle: (line: string) => Promise<boolean>,
): Promise<boolean> {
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

/**
 * Replaces a claim if it has not changed since it was read. Older versions would ignore its users and delete the resource, so a shared claim
 * has format 2, which they refuse.
 * @returns the new claim, or undefined if another write came first.
 */
export async function saveClaim(
  ports: Writer,
  identity: Identity,
  read: Claim | undefined,
  next: Omit<Claim, 'writeId'>,
): Promise<Claim | undefined> {
  const { scope, line, handed, writing } = next;
  const others = (next.users ?? []).filter(
    (user, at, all) => !isSameHolder(user, next) && all.findIndex((one) => isSameHolder(one, user)) === at,
  );
  const users = others.map((user): Holder => ({ scope: user.scope, line: user.line }));
  const content = {
    scope,
    line,
    ...(users.length > 0 && { users }),
    ...(handed && { handed }),
    ...(writing && { writing }),
  };
  const { adapter, account, key } = identity;
  const put = {
    ...claimCodec.encode(content),
    identity: { adapter, account, key },
    ...((content.users || handed) && { format: 2 }),
  };
  const result = await write(
    ports,
    claimKey(identityHash(identity)),
    { put },
    read ? equal('writeId', read.writeId) : absent,
  );
  return result.won ? { ...content, writeId: result.writeId } : undefined;
}

export const withoutMark = ({ writing: _over, ...claim }: Claim): Claim => claim;

/** Moves a claim to another line of its scope, if it has not changed since it was read. */
export async function moveClaim(ports: LeasePorts, identity: Identity, read: Claim, line: string): Promise<boolean> {
  return (await saveClaim(ports, identity, read, { ...withoutMark(read), line })) !== undefined;
}

/** Deletes a claim if it still has the `writeId` read before its entry was removed. Matching on the owner could delete a later run's claim. */
export async function dropClaim(ports: LeasePorts, identity: Identity, read: Claim): Promise<void> {
  // mutation-point: claim.drop-condition
  await write(ports, claimKey(identityHash(identity)), { delete: true }, all(equal('writeId', read.writeId)));
}

function claimOf(item: Item | undefined): Claim | undefined {
  if (!item) return undefined;
  const hint = `Restore the item ${item.pk} ${item.sk} from a backup; no receipt holds it. If only one line uses the resource, deleting the item also works.`;
  assertReadableItem(item, `The claim ${item.pk}`, 2, isClaim, [hint]);
  const { pk: _pk, sk: _sk, format: _format, identity: _identity, ...claim } = item;
  return claimCodec.decode(claim);
}

const isHolder = (value: unknown): boolean => isPlainMap(value) && isText(value['scope']) && isText(value['line']);

function isClaim(item: Item): boolean {
  const { writeId, users = [], handed } = item;
  return (
    isHolder(item) &&
    isText(writeId) &&
    Array.isArray(users) &&
    users.every(isHolder) &&
    (handed === undefined || isEntry(handed))
  );
}
