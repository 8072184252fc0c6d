import { whereWritten } from '../engine/inherit.ts';
import type { Tenure } from '../lease/lease.ts';
import { type Claim, moveClaim, readClaim } from '../ledger/claim.ts';
import { type Entry, isDeed, type LedgerLine } from '../ledger/entry.ts';
import { identityHash } from '../ledger/identity.ts';
import { createLedgerLine, LedgerMoved, largestLine, readLedgerLine, saveLedgerLine } from '../ledger/ledger-line.ts';
import { passOn, readRulings, useUp } from '../rulings/ruling.ts';
import { Again } from '../run/again.ts';
import type { Deadline } from '../run/deadline.ts';
import type { ControlWorld } from '../run/world.ts';

export interface Side {
  readonly scope: string;
  readonly tenure: Tenure;
}

/** An ownership transfer under both scopes' leases. `guard` enforces the earlier deadline. */
export interface HandOver {
  readonly world: ControlWorld;
  readonly run: string;
  readonly from: Side;
  readonly to: Side;
  readonly guard: Deadline;
}

/** One-time actions have no claim and move with their line. */
interface Going {
  readonly entry: Entry;
  readonly claim?: Claim;
}

/**
 * Moves a ledger line's entries to the same line of another scope (P4): copies overrides, copies entries, moves claims, then deletes the
 * originals. In this order, the line that a claim names always holds the entry; the other entry is a copy that is never written or destroyed.
 * Safe to repeat after a crash.
 * @returns the number of entries moved.
 * @throws RetryLater near the deadline, or a conflict error after a concurrent write.
 */
export async function handOverLine(job: HandOver, old: LedgerLine): Promise<number> {
  const going = await goingFrom(job, old);
  if (going.length === 0) return 0;
  const said = await readRulings(job.world.table, job.from.scope, old.line);
  for (const ruling of said) await passOn(job.world, ruling, job.to.scope);
  // mutation-point: transfer.copy-entries
  if (!(await copyInto(job, old, going))) return 0;
  // mutation-point: transfer.swap-claims
  for (const one of going) await swap(job, one, old.line);
  await letGo(job, old, going);
  for (const ruling of said) await useUp(job.world, job.from.scope, job.run, ruling);
  return going.length;
}

/** Includes entries whose claim an interrupted attempt has already moved. */
async function goingFrom({ world, from, to }: HandOver, { line, entries }: LedgerLine): Promise<Going[]> {
  const deeds = entries.filter(isDeed).map((entry) => ({ entry }));
  const resources = entries.filter((entry) => !isDeed(entry));
  const claimed = await Promise.all(resources.map(async (entry) => ({ entry, claim: await readClaim(world, entry) })));
  const going = claimed.flatMap(({ entry, claim }) => (claim && claim.line === line && [from.scope, to.scope].includes(claim.scope) ? [{ entry, claim }] : []));
  return [...going, ...deeds];
}

/** Returns false if the entries do not fit in the target item. A copy whose claim has already moved is newer than its original and is kept. */
async function copyInto(job: HandOver, old: LedgerLine, going: readonly Going[]): Promise<boolean> {
  const { world, to, run, guard } = job;
  const line = await lineIn(job, old);
  const held = new Map(line.entries.map((entry) => [identityHash(entry), entry]));
  for (const { entry, claim } of going) {
    const { takenFrom: _half, ...copy } = entry;
    const isNewer = (claim === undefined || claim.scope === to.scope) && held.has(identityHash(entry));
    if (!isNewer) held.set(identityHash(entry), copy);
  }
  const entries = [...held.values()];
  if (Buffer.byteLength(JSON.stringify(entries)) > largestLine) return false;
  const places = whereWritten(line, old);
  guard.beforeWrite(world.timing.storeTimeout);
  await saveLedgerLine(world, to.scope, to.tenure, run, line, { entries, ...places });
  return true;
}

/** Checks the deadline just before the insert, because fencing cannot reject the creation of an item (P4). */
async function lineIn({ world, to, run, guard }: HandOver, old: LedgerLine): Promise<LedgerLine> {
  const found = await readLedgerLine(world.table, to.scope, old.line);
  if (found) return found;
  guard.beforeWrite(world.timing.storeTimeout);
  const { entries: _entries, version: _version, fence: _fence, lastRun: _lastRun, ...facts } = old;
  await createLedgerLine(world, to.scope, to.tenure, run, facts);
  const made = await readLedgerLine(world.table, to.scope, old.line);
  // Another run took the lease and destroyed the scope.
  if (!made) throw new Again(`line ${old.line} was deleted during the ownership transfer`, 0);
  return made;
}

async function swap({ world, to, guard }: HandOver, { entry, claim }: Going, line: string): Promise<void> {
  if (claim === undefined || claim.scope === to.scope) return;
  guard.beforeWrite(world.timing.storeTimeout);
  if (!(await moveClaim(world, entry, claim, line, to.scope))) throw new LedgerMoved(`the claim on ${entry.key} was changed by another run`);
}

async function letGo({ world, from, run, guard }: HandOver, old: LedgerLine, going: readonly Going[]): Promise<void> {
  guard.beforeWrite(world.timing.storeTimeout);
  const gone = new Set(going.map(({ entry }) => identityHash(entry)));
  const entries = old.entries.filter((entry) => !gone.has(identityHash(entry)));
  await saveLedgerLine(world, from.scope, from.tenure, run, old, { entries });
}
