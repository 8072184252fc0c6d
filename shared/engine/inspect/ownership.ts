import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import type { BasePorts, WorkerPorts } from '../../runtime/ports.ts';
import { type Claim, isAbandoned, readClaim } from '../../store/lease/claim.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import type { Ownership } from './evaluate-resource.ts';

/** The ledger entry and owner of one resource identity. */
export interface OwnershipState {
  readonly entry: Entry | undefined;
  readonly owner: Ownership;
  /** Set if the entry belongs to a line that is no longer in the plan. The current line counts as its new name and inherits the entry. */
  readonly inherited?: { readonly from: LedgerLine; readonly claim: Claim };
}

interface OwnershipQuery {
  readonly scope: string;
  readonly run: string;
  readonly line: string;
  /** This line's ledger item; undefined before the first apply. */
  readonly ledger: LedgerLine | undefined;
  /** The scope whose entries an apply would take over first. Its resources count as ours. */
  readonly predecessor?: string | undefined;
}

/** Finds a resource's owner from this line's entry, or else from the claim. Reads the claimant's ledger line to detect abandoned claims and renames. */
export async function readOwnership(
  ports: BasePorts & Pick<WorkerPorts, 'keys' | 'tools' | 'objects'>,
  query: OwnershipQuery,
  identity: Identity,
): Promise<OwnershipState> {
  const entry = entryOf(query.ledger, identity);
  if (entry?.takenFrom !== undefined) return ownershipDuringTransfer(ports, query, identity, entry);
  if (entry) return { entry, owner: { by: 'us' } };
  const claim = await readClaim(ports, identity);
  if (!claim) return { entry: undefined, owner: { by: 'nobody' } };
  if (claim.scope === query.scope) return ownershipInScope(ports, query, identity, claim);
  if (claim.scope === query.predecessor) return ownershipInPredecessor(ports, identity, claim);
  if (await isAbandoned(ports, claim, identity)) return { entry: undefined, owner: { by: 'nobody' } };
  return { entry: undefined, owner: { by: 'other', scope: claim.scope, line: claim.line } };
}

async function ownershipInScope(ports: Pick<WorkerPorts, 'table'>, query: OwnershipQuery, identity: Identity, claim: Claim): Promise<OwnershipState> {
  if (claim.line === query.line) return { entry: undefined, owner: { by: 'us' } };
  const stillThere = await readRunLine(ports.table, query.run, claim.line);
  if (stillThere) return { entry: undefined, owner: { by: 'other', scope: claim.scope, line: claim.line } };
  const from = await readLedgerLine(ports.table, claim.scope, claim.line);
  const entry = entryOf(from, identity);
  if (!from || !entry) return { entry: undefined, owner: { by: 'nobody' } };
  return { entry: { ...entry, takenFrom: from.line }, owner: { by: 'us' }, inherited: { from, claim } };
}

async function ownershipInPredecessor(ports: Pick<WorkerPorts, 'table'>, identity: Identity, claim: Claim): Promise<OwnershipState> {
  const entry = entryOf(await readLedgerLine(ports.table, claim.scope, claim.line), identity);
  return entry ? { entry, owner: { by: 'us' } } : { entry: undefined, owner: { by: 'nobody' } };
}

/** Handles a transfer interrupted by a crash. The transfer is unfinished while the old line still has the entry. */
async function ownershipDuringTransfer(
  ports: BasePorts & Pick<WorkerPorts, 'keys' | 'tools' | 'objects'>,
  query: OwnershipQuery,
  identity: Identity,
  entry: Entry,
): Promise<OwnershipState> {
  const claim = await readClaim(ports, identity);
  const from = await readLedgerLine(ports.table, query.scope, entry.takenFrom as string);
  const due = claim?.scope === query.scope && from !== undefined && entryOf(from, identity) !== undefined;
  return { entry, owner: { by: 'us' }, ...(due ? { inherited: { from, claim } } : {}) };
}

export function entryOf(line: LedgerLine | undefined, identity: Identity): Entry | undefined {
  const wanted = identityHash(identity);
  return line?.entries.find((entry) => entry.key === identity.key && identityHash(entry) === wanted);
}
