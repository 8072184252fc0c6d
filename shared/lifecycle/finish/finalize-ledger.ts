import { afterHandOver } from '../../engine/actions/owed-undos.ts';
import { entryCalls } from '../../engine/apply/entry-call.ts';
import { replaceEntry, resolveIntents } from '../../engine/apply/intents.ts';
import { type Hold, readHold, releaseHold } from '../../engine/remove/release.ts';
import { requestOf } from '../../errors/details.ts';
import { isUnreadable, LockkeeperError, type Problem, problemOf } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { jsonEquals } from '../../json/json-value.ts';
import { type Needs, needsAfterApply, needsAfterRemoval } from '../../model/kinds/former-needs.ts';
import { type Successor, type Successors, successorsIn } from '../../model/kinds/successor.ts';
import { type ActionEntry, undoRequestsOf } from '../../model/ledger/action-entry.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import { type Entry, type HeldLease, isIntent, isOrphan, type LedgerLine } from '../../model/ledger/entry.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { appliesPlan } from '../../model/run/purpose/purpose.ts';
import { isOutsideSelection } from '../../model/run/purpose/selection.ts';
import type { RunReport } from '../../model/run/report.ts';
import { type Run, runAddress, runScope } from '../../model/run/run.ts';
import { findOrphans, orphaned } from '../../reporting/report/orphans.ts';
import { isFullyApplied } from '../../reporting/report/unfinished-users.ts';
import { deadline } from '../../runtime/deadline.ts';
import type { BasePorts, Ports, WorkerPorts } from '../../runtime/ports.ts';
import type { SecretSet } from '../../secrets/secret-set.ts';
import { dropClaim } from '../../store/lease/claim.ts';
import { readLedger, removeLedgerLine, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { readLatestReceipt } from '../../store/receipts/chain.ts';
import { runKey, scopePath } from '../../table/keys.ts';
import { bulkWrites, inBatches } from '../../table/write.ts';

const retryableCodes: ReadonlySet<string> = new Set(['STORE_UNREACHABLE', 'PROVIDER_AGAIN']);

/** Each wait of a control step uses up a receive of its message. After a minute the intent is left to the next run, so that the receipt is written. */
async function busyTooLong(
  { clock, table }: Pick<Ports, 'table' | 'clock'>,
  run: Run,
  problem: Problem,
): Promise<boolean> {
  if (!requestOf(problem).busy) return false;
  const since = (await table.get(runKey(run.id)))?.['since'];
  return typeof since !== 'string' || clock.now() - Date.parse(since) > 60_000;
}

/** Resolves every intent in the scope, including those of lines no longer in the plan (P4). An unresolvable intent is kept and fails the run. */
export async function resolveScopeIntents(
  ports: WorkerPorts,
  run: Run,
  lease: HeldLease,
  secrets: SecretSet,
): Promise<{ ledger: LedgerLine[]; unresolved?: Problem }> {
  const scope = runScope(run);
  const ledger = await readLedger(ports.table, scope);
  if (!ledger.some((line) => line.entries.some(isIntent))) return { ledger };
  const guard = deadline(ports.clock, run.progress.step?.until ?? 0, lease.deadline);
  let unresolved: Problem | undefined;
  const resolved: LedgerLine[] = [];
  for (const line of ledger) {
    const callOf = entryCalls(ports, run, line.line, secrets, guard);
    try {
      resolved.push(await resolveIntents({ ports, run, scope, lease, guard, ledger: line, callOf }));
    } catch (error) {
      if (
        !(error instanceof LockkeeperError) ||
        (retryableCodes.has(error.code) && !(await busyTooLong(ports, run, error.problem)))
      )
        throw error;
      const message = `Could not check whether an interrupted create of line ${line.line} succeeded: ${ports.redactor.mask(error.message)}`;
      unresolved ??= { code: 'INTENT_UNRESOLVED', message };
      resolved.push(line);
    }
  }
  return unresolved ? { ledger: resolved, unresolved } : { ledger: resolved };
}

/** Marks undeclared entries as orphans and drops those that need no removal. */
export async function markOrphans(
  ports: Ports,
  run: Run,
  lease: HeldLease,
  ledger: readonly LedgerLine[],
  lines: readonly RunLine[],
): Promise<{ ledger: LedgerLine[]; drift: readonly DriftItem[] }> {
  const found = findOrphans(ports, run, ledger, lines);
  const marked = await inBatches(ledger, async (line) => {
    const next = found.entries.get(line.line);
    return next ? replaceEntries(ports, run, lease, line, next) : line;
  });
  const settled = await handOverOrphans(ports, run, lease, marked);
  return { ledger: settled, drift: findOrphans(ports, run, settled, lines).drift };
}

async function replaceEntries(
  ports: BasePorts & Pick<Ports, 'objects' | 'keys' | 'tools'>,
  run: Run,
  lease: HeldLease,
  line: LedgerLine,
  next: readonly Entry[],
): Promise<LedgerLine> {
  const scope = runScope(run);
  const kept = new Set(next.map(identityHash));
  const context = { ports, run, scope, ledger: line };
  const holds = await inBatches(
    line.entries.filter((entry) => !kept.has(identityHash(entry))),
    (entry) => releaseHold(context, entry),
  );
  const inherited = holds.flatMap(orphansOf);
  const saved = await saveLedgerLine(ports, scope, lease, run.id, line, { entries: [...next, ...inherited] });
  for (const hold of holds)
    if (hold.claim && hold.owns && !hold.heir && orphansOf(hold).length === 0)
      await dropClaim(ports, hold.entry, hold.claim);
  return saved;
}

/** A use that was handed its resource meanwhile has something to remove after all, so it stays as an orphan. */
const orphansOf = ({ owns, heir, entry }: Hold): Entry[] => (owns && !heir ? orphaned(entry) : []);

/**
 * Deletes empty ledger lines once the run is final; any earlier, its own approval check would see a state change (P7). Lines still in the plan
 * are kept for the next run.
 */
export async function clearEmptyLines(
  ports: Pick<Ports, 'table' | 'ids'>,
  run: Run,
  lease: HeldLease,
  ledger: readonly LedgerLine[],
  report: RunReport,
): Promise<void> {
  if (report.status === 'partial' || report.selection) return;
  const planned = new Set(appliesPlan(report.kind) ? report.lines.map((line) => line.id) : []);
  const empty = ledger.filter((line) => line.entries.length === 0 && !planned.has(line.line));
  await inBatches(empty, (line) => removeLedgerLine(ports, runScope(run), lease, line), bulkWrites);
}

/** Brings the ledger's dependencies up to date with what an apply has done. Returns the ledger. */
export async function settleNeeds(
  ports: Ports,
  run: Run,
  lease: HeldLease,
  ledger: readonly LedgerLine[],
  lines: readonly RunLine[],
): Promise<LedgerLine[]> {
  const planned = new Map(lines.flatMap(({ spec, phase }) => (phase === 'planning' ? [] : [[spec.id, spec.needs]])));
  const isDeclared = (id: string): boolean => planned.has(id) || isOutsideSelection(run.settings.coverage, id);
  const applied = new Set(lines.filter(isFullyApplied).map(({ spec }) => spec.id));
  const isBehind = ledger.some(({ line, entries }) => entries.length > 0 && !applied.has(line));
  const before = isBehind ? await readRecordedLedger(ports, run) : [];
  return saveNeeds(ports, run, lease, ledger, needsAfterApply(ledger, { planned, isDeclared, applied, before }));
}

/** If A depends on B and B on C, and a removal has emptied B, records that A depends on C. Returns the ledger. */
export function bridgeNeeds(
  ports: Ports,
  run: Run,
  lease: HeldLease,
  ledger: readonly LedgerLine[],
): Promise<LedgerLine[]> {
  return saveNeeds(ports, run, lease, ledger, needsAfterRemoval(ledger));
}

function saveNeeds(
  ports: Ports,
  run: Run,
  lease: HeldLease,
  ledger: readonly LedgerLine[],
  settled: Needs,
): Promise<LedgerLine[]> {
  return inBatches(ledger, async (line) => {
    const needs = settled.get(line.line) ?? line.needs;
    return jsonEquals(needs, line.needs) ? line : saveLedgerLine(ports, runScope(run), lease, run.id, line, { needs });
  });
}

/** A damaged receipt must not keep the run from writing a new one. */
async function readRecordedLedger({ objects }: Ports, run: Run): Promise<readonly LedgerLine[]> {
  try {
    return (await readLatestReceipt(objects, scopePath(runAddress(run))))?.ledger ?? [];
  } catch (error) {
    if (isUnreadable(problemOf(error).code)) return [];
    throw error;
  }
}

interface HandOver {
  readonly successors: readonly Successor[];
  /** What is left of the orphan. */
  readonly rest: Entry | undefined;
}

/**
 * Ends an orphan whose object a declared entry now manages under another key, so that no prune deletes it.
 * The successor is written first, so that a repeat after a crash finds the same pair.
 */
async function handOverOrphans(
  ports: WorkerPorts,
  run: Run,
  lease: HeldLease,
  initial: readonly LedgerLine[],
): Promise<LedgerLine[]> {
  if (!initial.some(({ entries }) => entries.some(isOrphan))) return [...initial];
  const scope = runScope(run);
  const declared = successorsIn(ports.registry, initial);
  const lines = new Map(initial.map((line) => [line.line, line]));
  const contextOf = (line: string) => ({ ports, run, scope, lease, ledger: lines.get(line) as LedgerLine });
  const replace = async (line: string, entry: Entry, next: Entry | undefined): Promise<void> =>
    void lines.set(line, await replaceEntry(contextOf(line), entry, next));
  for (const { line, entries } of initial)
    for (const orphan of entries.filter(isOrphan)) {
      const { successors, rest } = orphan.kind === 'action' ? ofAction(declared, orphan) : ofResource(declared, orphan);
      if (successors.length === 0) continue;
      const hold = orphan.kind === 'action' ? undefined : await readHold(contextOf(line), orphan);
      // Other scopes know the object by the orphan's key.
      if (hold && (!hold.owns || hold.users.length > 0)) continue;
      for (const { line: to, entry } of successors)
        if (entry.createdBy === 'adopted') await replace(to, entry, asCreatedBy(orphan, entry));
      await replace(line, orphan, rest);
      if (hold?.claim) await dropClaim(ports, orphan, hold.claim);
    }
  return [...lines.values()];
}

/** An adopted orphan's original value and a once-only output are encrypted for its key, and would be lost. */
function ofResource(declared: Successors, orphan: Entry): HandOver {
  const isPlain = orphan.createdBy === 'lockkeeper' && !orphan.onceOutputs;
  const found = isPlain ? declared.certain(orphan) : undefined;
  return { successors: found && !found.entry.use ? [found] : [], rest: undefined };
}

function ofAction(declared: Successors, orphan: ActionEntry): HandOver {
  const action = orphan.record;
  const taken = undoRequestsOf(action).flatMap((undo) => {
    const successor = declared.certain(orphan, undo);
    return successor && !successor.entry.use ? [{ undo, successor }] : [];
  });
  const { at, run, outputs } = action;
  const owed = afterHandOver(
    action,
    taken.map(({ undo }) => undo),
  );
  const [rest] = orphaned({ ...orphan, record: { run, ...definedFields({ at, outputs }), ...owed } });
  return { successors: taken.map(({ successor }) => successor), rest };
}

/** It keeps the run that created the object, so that a rollback or undo of the adopting run does not delete it. */
function asCreatedBy({ run, fence }: Entry, { original: _original, ...entry }: Entry): Entry {
  return { ...entry, createdBy: 'lockkeeper', run, fence };
}
