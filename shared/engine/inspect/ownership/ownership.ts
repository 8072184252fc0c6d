import { type Entry, entryOf, isIntent, type LedgerLine } from '../../../model/ledger/entry.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import { traitsOfKind } from '../../../model/op/line-kind.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import { type Coverage, isOutsideSelection } from '../../../model/run/purpose/selection.ts';
import type { BasePorts, WorkerPorts } from '../../../runtime/ports.ts';
import { type Claim, isAbandoned, readClaim } from '../../../store/lease/claim.ts';
import { ownedEntry } from '../../../store/lease/uses.ts';
import { readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { readRunLine } from '../../../store/runs/run-store.ts';
import type { Ownership } from './evaluate-resource.ts';

/** The ledger entry and owner of one resource identity. */
export interface OwnershipState<E extends Entry = Entry> {
  readonly entry: E | undefined;
  readonly owner: Ownership;
  readonly claim?: Claim;
  /** Set if the entry belongs to a line that left the plan or no longer declares the resource. The current line inherits the entry. */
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
  /** Tells the lines that a partial run left out from those that left the plan. */
  readonly coverage?: Coverage | undefined;
  /** Whether another line of the run may declare the resource. By default, every line that is still in the plan keeps what it has. */
  readonly mayDeclare?: (other: LineSpec) => boolean;
  /** Whether such a line certainly declares it. Only the wording of a refusal depends on this. */
  readonly declares?: (other: LineSpec) => boolean;
}

/**
 * Finds a resource's owner from its claim, because a protected line can take a resource from this one at any time (P10). Reads the claimant's
 * ledger line to detect abandoned claims and renames.
 */
export async function readOwnership(
  ports: BasePorts,
  query: OwnershipQuery,
  identity: Identity,
): Promise<OwnershipState> {
  const entry = entryOf(query.ledger, identity);
  // Stacks are never shared.
  if (entry && traitsOfKind(entry).isWhole && entry.takenFrom === undefined) return { entry, owner: { by: 'us' } };
  const claim = await readClaim(ports, identity);
  // Without its claim an entry proves nothing: another owner has since deleted or forgotten the resource. An intent takes the claim again.
  if (!claim)
    return entry && isIntent(entry) ? { entry, owner: { by: 'us' } } : { entry: undefined, owner: { by: 'nobody' } };
  const found = await ownershipByClaim(ports, query, identity, claim, entry);
  const held = found.owner.by === 'us' && (claim.handed || found.entry?.use) ? found.entry : undefined;
  return { ...found, claim, ...(held && { entry: ownedEntry(held, claim) }) };
}

async function ownershipByClaim(
  ports: BasePorts,
  query: OwnershipQuery,
  identity: Identity,
  claim: Claim,
  entry: Entry | undefined,
): Promise<OwnershipState> {
  if (claim.scope === query.scope) {
    if (entry?.takenFrom !== undefined) return ownershipDuringTransfer(ports, query, claim, entry);
    return claim.line === query.line ? { entry, owner: { by: 'us' } } : ownershipInScope(ports, query, identity, claim);
  }
  if (claim.scope === query.predecessor) return ownershipInPredecessor(ports, identity, claim);
  if (await isAbandoned(ports, claim, identity))
    return { entry: entry && isIntent(entry) ? entry : undefined, owner: { by: 'nobody' } };
  return { entry: undefined, owner: { by: 'other', scope: claim.scope, line: claim.line } };
}

async function ownershipInScope(
  ports: Pick<WorkerPorts, 'table'>,
  query: OwnershipQuery,
  identity: Identity,
  claim: Claim,
): Promise<OwnershipState> {
  const stillThere = await readRunLine(ports.table, query.run, claim.line);
  // mutation-point: selection.left-out-owner
  if (stillThere ? (query.mayDeclare?.(stillThere.spec) ?? true) : isOutsideSelection(query.coverage, claim.line)) {
    const mayBeFormer = !(stillThere && query.declares?.(stillThere.spec));
    return {
      entry: undefined,
      owner: { by: 'other', scope: claim.scope, line: claim.line, ...(mayBeFormer && { mayBeFormer }) },
    };
  }
  const from = await readLedgerLine(ports.table, claim.scope, claim.line);
  const entry = entryOf(from, identity);
  if (!from || !entry) return { entry: undefined, owner: { by: 'nobody' } };
  return { entry: { ...entry, takenFrom: from.line }, owner: { by: 'us' }, inherited: { from, claim } };
}

async function ownershipInPredecessor(ports: BasePorts, identity: Identity, claim: Claim): Promise<OwnershipState> {
  const entry = entryOf(await readLedgerLine(ports.table, claim.scope, claim.line), identity);
  return entry ? { entry, owner: { by: 'us' } } : { entry: undefined, owner: { by: 'nobody' } };
}

/** Handles a transfer interrupted by a crash. The transfer is unfinished while the old line still has the entry. */
async function ownershipDuringTransfer(
  ports: BasePorts,
  query: OwnershipQuery,
  claim: Claim,
  entry: Entry,
): Promise<OwnershipState> {
  const from = await readLedgerLine(ports.table, query.scope, entry.takenFrom as string);
  const due = from !== undefined && entryOf(from, entry) !== undefined;
  return { entry, owner: { by: 'us' }, ...(due ? { inherited: { from, claim } } : {}) };
}
