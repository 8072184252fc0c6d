import { type Entry, type LedgerLine, writtenEnvironments } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import { moveClaim } from '../../store/lease/claim.ts';
import { LedgerConflict, readLedgerLine, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { ApplyContext } from '../inspect/ownership/context.ts';
import type { OwnershipState } from '../inspect/ownership/ownership.ts';

/**
 * Moves an entry to a renamed line: copy the entry, move the claim, delete the old entry (P4). A copy without the claim is never written or
 * destroyed, so a crash at any point leaves one owner, and `takenFrom` lets a retry finish. The old line's written environments carry over.
 * Returns the updated ledger line.
 */
export async function inheritEntry(
  job: ApplyContext,
  identity: Identity,
  inherited: NonNullable<OwnershipState['inherited']>,
): Promise<LedgerLine> {
  const { ports, scope, lease, run, line, guard } = job;
  const { claim } = inherited;
  const from = await readLedgerLine(ports.table, scope, inherited.from.line); // Reread: another entry may just have moved.
  if (!from) return job.ledger;
  const wanted = identityHash(identity);
  const entry = from.entries.find((one) => identityHash(one) === wanted);
  if (!entry) return job.ledger;
  guard.beforeWrite(3 * ports.timing.storeTimeout);
  const others = (entries: readonly Entry[]) => entries.filter((one) => identityHash(one) !== wanted);
  const copy = { ...entry, takenFrom: from.line };
  const copied = await saveLedgerLine(ports, scope, lease, run.id, job.ledger, {
    entries: [...others(job.ledger.entries), copy],
    ...mergeWrittenEnvironments(job.ledger, from),
  });
  const ours = claim.line === line.spec.id || (await moveClaim(ports, identity, claim, line.spec.id));
  if (!ours) throw new LedgerConflict(`the claim on ${identity.key} was changed concurrently`);
  await saveLedgerLine(ports, scope, lease, run.id, from, { entries: others(from.entries) });
  return copied;
}

/** Carries the old line's written environments and protected flag over to the inheriting line. */
export function mergeWrittenEnvironments(
  to: Pick<LedgerLine, 'writes' | 'wrote'>,
  from: LedgerLine,
): Pick<LedgerLine, 'wrote' | 'protected'> {
  const wrote = writtenEnvironments(from, { wrote: to.wrote ?? [] }).filter((environment) => environment !== to.writes);
  return { ...(wrote.length > 0 ? { wrote } : {}), ...(from.protected ? { protected: true } : {}) };
}
