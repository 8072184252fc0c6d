import { mergeWrittenEnvironments } from '../../engine/apply/inherit.ts';
import { RetryLater } from '../../errors/error.ts';
import { storedSize } from '../../model/ledger/codec.ts';
import { type Entry, type HeldLease, isOneTimeEntry, type LedgerLine } from '../../model/ledger/entry.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import type { Deadline } from '../../runtime/deadline.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type Claim, isSameHolder, isUser, readClaim, saveClaim, withoutMark } from '../../store/lease/claim.ts';
import {
  createLedgerLine,
  LedgerConflict,
  maxLineBytes,
  readLedgerLine,
  saveLedgerLine,
} from '../../store/ledger/ledger-line.ts';
import { consumeOverride, copyOverride, readOverrides } from '../../store/overrides/override.ts';
import { inBatches } from '../../table/write.ts';

export interface LeasedScope {
  readonly scope: string;
  readonly lease: HeldLease;
}

/** An ownership transfer under both scopes' leases. `guard` enforces the earlier deadline. */
export interface Transfer {
  readonly ports: Ports;
  readonly run: string;
  readonly from: LeasedScope;
  readonly to: LeasedScope;
  readonly guard: Deadline;
}

/** One-time actions have no claim and move with their line. */
interface TransferItem {
  readonly entry: Entry;
  readonly claim: Claim | undefined;
}

/** What to move, if not the whole line under its own id. */
export interface LinePart {
  /** The entries, as the target should record them. */
  readonly entries?: readonly Entry[];
  readonly as?: string;
  /** Stored with the source line, so that its run can report the transfer after a crash. */
  readonly undoOutcome?: NonNullable<LedgerLine['undoOutcome']>;
}

/**
 * Moves a ledger line's entries and uses to another scope (P4): copies overrides, copies entries, moves claims, then deletes the
 * originals. In this order, the line that a claim names always holds the entry; the other entry is a copy that is never written or destroyed.
 * Safe to repeat after a crash.
 * @returns the number of entries moved.
 * @throws RetryLater near the deadline, or a conflict error after a concurrent write.
 */
export async function transferLine(
  job: Transfer,
  old: LedgerLine,
  { entries = old.entries, as = old.line, undoOutcome }: LinePart = {},
): Promise<number> {
  const items = await inBatches(
    entries,
    async (entry): Promise<TransferItem> => ({
      entry,
      claim: isOneTimeEntry(entry) ? undefined : await readClaim(job.ports, entry),
    }),
  );
  if (items.length === 0) return 0;
  const overrides =
    entries.length < old.entries.length ? [] : await readOverrides(job.ports.table, job.from.scope, old.line);
  for (const override of overrides) await copyOverride(job.ports, { ...override, line: as }, job.to.scope);
  // mutation-point: transfer.copy-entries
  if (!(await copyInto(job, old, items, as))) return 0;
  // mutation-point: transfer.swap-claims
  for (const one of items) await transferClaim(job, one, old.line, as);
  await removeOriginals(job, old, items, undoOutcome);
  for (const override of overrides) await consumeOverride(job.ports, job.from.scope, job.run, override);
  return items.length;
}

/** Returns false if the entries do not fit in the target item. A copy whose claim has already moved is newer than its original and is kept. */
async function copyInto(job: Transfer, old: LedgerLine, items: readonly TransferItem[], as: string): Promise<boolean> {
  const { ports, from, to, run, guard } = job;
  const { entries: _entries, version: _version, fence: _fence, lastRun: _lastRun, ...facts } = old;
  const line = await ensureTargetLine(job, { ...facts, line: as });
  const held = new Map(line.entries.map((entry) => [identityHash(entry), entry]));
  for (const { entry, claim } of items) {
    const { takenFrom: _half, ...copy } = entry;
    const isNewer = !isSameHolder(claim, { scope: from.scope, line: old.line }) && held.has(identityHash(entry));
    if (!isNewer) held.set(identityHash(entry), copy);
  }
  const entries = [...held.values()];
  if (storedSize(entries) > maxLineBytes) return false;
  const places = mergeWrittenEnvironments(line, old);
  guard.beforeWrite(ports.timing.storeTimeout);
  await saveLedgerLine(ports, to.scope, to.lease, run, line, { entries, ...places });
  return true;
}

/** Checks the deadline just before the insert, because fencing cannot reject the creation of an item (P4). */
export async function ensureTargetLine(
  { ports, to, run, guard }: Transfer,
  old: Parameters<typeof createLedgerLine>[4],
): Promise<LedgerLine> {
  const found = await readLedgerLine(ports.table, to.scope, old.line);
  if (found) return found;
  guard.beforeWrite(ports.timing.storeTimeout);
  await createLedgerLine(ports, to.scope, to.lease, run, old);
  const created = await readLedgerLine(ports.table, to.scope, old.line);
  // Another run took the lease and destroyed the scope.
  if (!created) throw new RetryLater(`line ${old.line} was deleted during the ownership transfer`, 0);
  return created;
}

/** Replaces the old line in the claim, as owner or as user. An interrupted attempt may have done so already. */
async function transferClaim(
  { ports, from, to, guard }: Transfer,
  { entry, claim }: TransferItem,
  line: string,
  as: string,
): Promise<void> {
  const [before, after] = [
    { scope: from.scope, line },
    { scope: to.scope, line: as },
  ];
  if (!claim || !(isSameHolder(claim, before) || isUser(claim, before))) return;
  guard.beforeWrite(ports.timing.storeTimeout);
  const users = (claim.users ?? []).map((user) => (isSameHolder(user, before) ? after : user));
  const next = isSameHolder(claim, before) ? { ...withoutMark(claim), ...after } : { ...claim, users };
  if (!(await saveClaim(ports, entry, claim, next)))
    throw new LedgerConflict(`the claim on ${entry.key} was changed by another run`);
}

async function removeOriginals(
  { ports, from, run, guard }: Transfer,
  old: LedgerLine,
  items: readonly TransferItem[],
  undoOutcome: LinePart['undoOutcome'],
): Promise<void> {
  guard.beforeWrite(ports.timing.storeTimeout);
  const gone = new Set(items.map(({ entry }) => identityHash(entry)));
  const entries = old.entries.filter((entry) => !gone.has(identityHash(entry)));
  await saveLedgerLine(ports, from.scope, from.lease, run, old, { entries, ...(undoOutcome && { undoOutcome }) });
}
