import { entryCalls } from '../../engine/apply/entry-call.ts';
import { resolveIntents } from '../../engine/apply/intents.ts';
import { type Hold, releaseHold } from '../../engine/remove/release.ts';
import { requestOf } from '../../errors/details.ts';
import { LockkeeperError, type Problem } from '../../errors/error.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import { type Entry, isIntent, type LedgerLine } from '../../model/ledger/entry.ts';
import type { HeldLease } from '../../model/ledger/held-lease.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { appliesPlan } from '../../model/run/purpose/run-kind.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { findOrphans, orphaned } from '../../reporting/report/orphans.ts';
import { deadline } from '../../runtime/deadline.ts';
import type { BasePorts, Ports, WorkerPorts } from '../../runtime/ports.ts';
import type { SecretSet } from '../../secrets/secret-set.ts';
import { dropClaim } from '../../store/lease/claim.ts';
import { readLedger, removeLedgerLine, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { bulkWrites, inBatches } from '../../table/in-batches.ts';
import { runKey } from '../../table/keys.ts';
import { handOverOrphans } from './hand-over-orphans.ts';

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
