import { danglingValues, leftByUndo, stepsAfterUndo, supersededUpdates } from '../../engine/restore/report.ts';
import { decryptSecretsAndOutputs } from '../../engine/values/run-secrets.ts';
import { detailsOf } from '../../errors/details.ts';
import { type Problem, problemOf } from '../../errors/error.ts';
import { isJobOpen } from '../../model/iac/tool-record.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { countManaged, type Entry, type HeldLease, type LedgerLine } from '../../model/ledger/entry.ts';
import { ledgerForReceipt } from '../../model/ledger/previous-value.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { isRollingBack } from '../../model/phase/phase.ts';
import { findUnapplied, type RunLine } from '../../model/run/lines/run-line.ts';
import { continuesOnFailure, hasFailed } from '../../model/run/on-failure.ts';
import { appliesPlan, isRemoval, purposeIf } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { RunReport } from '../../model/run/report.ts';
import { reportedDecisions } from '../../model/run/reported-decisions.ts';
import { isCancelled, type Run, runAddress, runScope } from '../../model/run/run.ts';
import { endDeployments } from '../../reporting/publish/github/run-deployment.ts';
import { publish, publishFencedOut, readsOfPublish } from '../../reporting/publish/publish.ts';
import { buildReport, mergedResult, roundStatus } from '../../reporting/report/build-report.ts';
import { maskLines } from '../../reporting/report/mask-lines.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { SecretSet } from '../../secrets/secret-set.ts';
import { recordedRuling } from '../../store/approvals/rule-records.ts';
import { readStaleRecords } from '../../store/approvals/stale-plans.ts';
import { enterLease } from '../../store/lease/lease.ts';
import { readWithLease } from '../../store/lease/read-with-lease.ts';
import {
  archiveHead,
  dropNotes,
  dropOpenRuns,
  ensureHead,
  finalizedBy,
  type Head,
  liveCommitsOf,
  readHead,
  saveHead,
  withCommit,
} from '../../store/ledger/head.ts';
import { countManagedResources } from '../../store/ledger/ledger-line.ts';
import { writtenBy, writtenByLine } from '../../store/ledger/written-by.ts';
import { receiptKey, storeReceipt } from '../../store/receipts/chain.ts';
import { lineCommitsAfter } from '../../store/receipts/releases.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { readLinesOfRound } from '../../store/runs/run-store.ts';
import { deleteDriftStates } from '../../store/scans/drift-state.ts';
import { stopRecordedJobs } from '../../store/tool-jobs/stop-recorded-jobs.ts';
import {
  channelKey,
  headKey,
  ledgerPrefix,
  linePrefix,
  runPartition,
  runSecretsKey,
  scopePartition,
  scopePath,
  stalePrefix,
} from '../../table/keys.ts';
import { isoNow, isoTime } from '../../time/timestamps.ts';
import { awaitLease } from '../control/run-lease.ts';
import { recordStageResult } from '../promotion/record-result.ts';
import { withoutDeletedData } from './deleted-data.ts';
import { endRun, pauseRun } from './end-run.ts';
import { bridgeNeeds, clearEmptyLines, markOrphans, resolveScopeIntents, settleNeeds } from './finalize-ledger.ts';
import { withLiveCommits } from './live-commits.ts';
import { withSchemaHistory } from './schema-history.ts';
import { endIncludedRequests, supersedeRollbacks } from './supersede.ts';

/**
 * Finalizes a round of an apply or removal under its lease: resolves intents, marks orphans, writes the receipt and head, publishes, and
 * releases the lease (P4, P5). Idempotent.
 */
export async function finalizeRun(ports: Ports, run: Run): Promise<void> {
  const scope = runScope(run);
  const entry = await enterLease(ports, scope, run.id);
  if (!entry.ours && run.progress.ending === undefined)
    return endFencedOut(ports, run, entry.current?.holder ?? 'another run');
  // A run that ended while parked released its lease on purpose, so it waits for the lease rather than ending as fenced out.
  const lease = entry.ours ? entry.lease : (await awaitLease(ports, run))?.lease;
  if (!lease) return;
  const head =
    run.progress.ending === undefined
      ? await readHead(ports.table, scope)
      : await ensureHead(ports, runAddress(run), lease);
  if (!head) return endFencedOut(ports, run, 'no run (the scope’s head record is missing)');
  const { secrets, lines } = await loadMaskedLines(ports, run);
  const { ledger, unresolved } = await resolveScopeIntents(ports, run, lease, secrets);
  const running = runningToolJobs(run, ledger);
  if (running.length > 0) {
    await stopRecordedJobs(ports, scope, lease.fence, running);
    return finalizeRun(ports, run);
  }
  const isStopped = run.progress.ending !== undefined || isCancelled(run);
  const skipsOrphans = isRemoval(run.kind) || isStopped || !traitsOf(run).settlesLedger;
  // Restored values may point at what the failed plan no longer names, so nothing becomes an orphan.
  const restored = run.settings.rollback === 'restore' && lines.some((line) => isRollingBack(line));
  const kept = isRemoval(run.kind) ? await bridgeNeeds(ports, run, lease, ledger) : ledger;
  const orphans =
    skipsOrphans || restored
      ? { ledger: kept, drift: [] }
      : await markOrphans(ports, run, lease, await settleNeeds(ports, run, lease, ledger, lines), lines);
  const decided = { stops: await readStaleRecords(ports, run.id), ...approvalOf(run) };
  const built = buildFinalReport(ports, run, lines, { ...orphans, ...decided }, unresolved);
  const report = {
    ...(await withSchemaHistory(ports, { run, lines, ledger: orphans.ledger }, built)),
    ...(await recordedRuling(ports, run)),
  };
  await recordReceiptAndEnd(
    ports,
    run,
    lease,
    head,
    orphans.ledger,
    { ...report, notUndone: [...report.notUndone, ...(await supersededUpdates(ports, run, ledger))] },
    lines,
  );
}

/**
 * Reads ahead for {@link finalizeRun}. Call it once every line has its result (P1.4): the run's own items then no longer change, and can be
 * read in any order. The published ids are used only after the fenced write of the head has succeeded.
 */
export function readForFinalize(ports: Ports, run: Run): Promise<Ports['table']> {
  const [scope, pk] = [runScope(run), runPartition(run.id)];
  const ofRun = [{ pk, prefix: linePrefix }, { pk, prefix: stalePrefix }, runSecretsKey(run.id)];
  return readWithLease(ports, scope, run.id, [
    headKey(scope),
    { pk: scopePartition(scope), prefix: ledgerPrefix },
    channelKey(scope),
    ...readsOfPublish(ports, run),
    ...ofRun,
  ]);
}

/** Ledger lines with an unfinished tool job of this run. These must stop before the run is finalized (P9). */
export const runningToolJobs = (run: Run, ledger: readonly LedgerLine[]): LedgerLine[] =>
  ledger.filter(({ external }) => isJobOpen(external) && external.run === run.id);

/**
 * Registers the run's secrets with the redactor and returns the round's masked lines. If decryption fails, continues without secrets so the
 * run can still end; results were already masked when stored.
 */
export async function loadMaskedLines(
  ports: Pick<Ports, 'redactor' | 'keys' | 'table' | 'objects' | 'ids' | 'log'>,
  run: Run,
): Promise<{ secrets: SecretSet; lines: readonly RunLine[] }> {
  const lines = await readLinesOfRound(ports.table, run);
  try {
    const secrets = await decryptSecretsAndOutputs(ports, run, lines);
    return { secrets, lines: await maskLines(ports, lines) };
  } catch (error) {
    const problem = problemOf(error);
    if (problem.code !== 'SEAL_UNREADABLE') throw error;
    ports.log.error('run is finalized without its secrets, which cannot be decrypted', {
      run: run.id,
      code: problem.code,
    });
    return { secrets: { references: {}, failures: {}, credentials: {} }, lines };
  }
}

/** The approval request and the decisions that started or ended the run, if any. */
function approvalOf({ approval }: Run): Pick<RunReport, 'approvalRequest' | 'decisions'> {
  const [asked, decisions] = approval.finalDecisions
    ? [approval.request, approval.finalDecisions]
    : [approval.consumed, approval.consumed?.decisions ?? []];
  const allowedBy = approval.finalDecisions ? undefined : approval.consumed?.allowedBy;
  if (!asked || (decisions.length === 0 && !allowedBy)) return {};
  return {
    approvalRequest: { digest: asked.digest, expiresAt: isoTime(asked.expiresAt), ...(allowedBy && { allowedBy }) },
    decisions: reportedDecisions(decisions),
  };
}

function buildFinalReport(
  ports: Pick<Ports, 'clock'>,
  run: Run,
  lines: readonly RunLine[],
  {
    ledger,
    drift,
    ...gate
  }: Awaited<ReturnType<typeof markOrphans>> & Pick<RunReport, 'stops' | 'approvalRequest' | 'decisions'>,
  unresolved?: Problem,
): RunReport {
  const managed = countManaged(ledger);
  const ended = run.progress.ending ?? roundStatus(run, lines);
  const failure = unresolved ?? (ended === 'complete' ? findUnapplied(lines) : undefined);
  const outcome = failure ? 'failed' : ended;
  const status =
    run.kind === 'destroy' && ledger.some(({ entries }) => entries.length > 0) && outcome === 'complete'
      ? 'failed'
      : outcome;
  const problem = failure ? { problem: failure } : {};
  const removed = lines.filter(({ result }) => result?.status === 'destroyed').map(({ spec }) => spec.id);
  const left = {
    notUndone: [
      ...notUndone(run, meantToUndo(run, withoutUnbuilt(withoutDeletedData(ledger, lines), lines), lines)),
      ...leftByUndo(run, ledger),
      ...danglingValues(run, ledger, removed),
    ],
    next: stepsAfterUndo(run, ledger, removed),
    stays: keptChanges(run, ledger),
    ...(run.round > 1 && !isRemoval(run.kind) ? { earlier: writtenByLine(run.id, ledger) } : {}),
  };
  return buildReport(run, {
    status,
    lines,
    ledger,
    managed,
    finishedAt: isoNow(ports.clock),
    drift,
    ...left,
    ...gate,
    ...problem,
  });
}

/** Resources that an apply wrote before it was cancelled, rejected or otherwise stopped (P7). */
function keptChanges(run: Run, ledger: readonly LedgerLine[]): string[] {
  if (!appliesPlan(run.kind) || (run.progress.ending === undefined && !isCancelled(run))) return [];
  const entries = ledger.flatMap((line) => line.entries);
  // A command's entry does not show that it changed anything.
  const isCreated = (entry: Entry): boolean =>
    entry.run === run.id && entry.createdBy === 'lockkeeper' && !traitsOfKind(entry).isOpaque;
  const written = entries.filter((entry) => isCreated(entry) || entry.updatedBy === run.id);
  return written.map(({ label }) => label);
}

/** With `on_failure: continue`, the updates of finished lines are meant to stay. */
function meantToUndo(run: Run, ledger: readonly LedgerLine[], lines: readonly RunLine[]): readonly LedgerLine[] {
  if (!continuesOnFailure(run)) return ledger;
  const failed = new Set(lines.filter((line) => hasFailed(mergedResult(line))).map(({ spec }) => spec.id));
  return ledger.filter(({ line }) => failed.has(line));
}

/** A promotion records its intent before the build. If that fails, the write was never sent. */
function withoutUnbuilt(ledger: readonly LedgerLine[], lines: readonly RunLine[]): readonly LedgerLine[] {
  const unbuilt = lines.filter((line) => detailsOf(mergedResult(line).problem, 'EXTERNAL_FAILED').deployment);
  return ledger.map((line) =>
    unbuilt.some(({ spec }) => spec.id === line.line)
      ? { ...line, entries: line.entries.filter(({ expectedFingerprint }) => expectedFingerprint === undefined) }
      : line,
  );
}

/** Updates and one-time actions that were not rolled back. */
function notUndone(run: Run, ledger: readonly LedgerLine[]): string[] {
  const entries = ledger.flatMap((line) => line.entries);
  const undo = purposeIf(run, 'undo');
  const id = undo?.restore ? undo.run : run.id;
  const updated = entries.filter((entry) => entry.updatedBy === id);
  const attempted = entries
    .filter((entry) => describeEntry(entry).lastAttempt?.run === run.id)
    .sort((a, b) => a.kind.localeCompare(b.kind));
  return [
    ...updated.map((entry) =>
      entry.expectedFingerprint && !entry.previous?.restoring
        ? `${entry.label} (it may have been written)`
        : entry.label,
    ),
    ...attempted.map((entry) => `${entry.label} (${describeEntry(entry).happened?.text})`),
  ];
}

async function recordReceiptAndEnd(
  ports: Ports,
  run: Run,
  lease: HeldLease,
  head: Head,
  ledger: readonly LedgerLine[],
  unmasked: RunReport,
  lines: readonly RunLine[],
): Promise<void> {
  const scope = runScope(run);
  const report = ports.redactor.maskJson(unmasked);
  // It must not make a waiting release of an earlier commit stale.
  const isEmptyPart =
    traitsOf(run).releasesCommit &&
    report.selection &&
    report.lines.every(({ status }) => status === 'unchanged') &&
    run.round === (run.settings.files === 'working' ? 2 : 1);
  const applied =
    isRemoval(run.kind) || !traitsOf(run).recordsHistory || isEmptyPart || isOvertaken(run, head)
      ? head.history
      : withCommit(
          withoutUnfinished(head.history, run, report, ledger),
          run.commit,
          report.finishedAt,
          report.selection && true,
        );
  const replaced =
    report.rollback && !liveCommitsOf(head)
      ? await lineCommitsAfter(ports.objects, runAddress(run), report.rollback.from)
      : undefined;
  const history = isOvertaken(run, head) ? applied : withLiveCommits(applied, head, run, report, ledger, replaced);
  const path = scopePath(runAddress(run));
  const snapshot = ledgerForReceipt(ledger);
  const { triggeredBy } = run.request;
  const { localUser } = run.request.options;
  const author = ports.redactor.maskJson({ ...(triggeredBy && { triggeredBy }), ...(localUser && { localUser }) });
  const stored = await storeReceipt(
    ports,
    { path, scope },
    {
      ...report,
      ...author,
      fence: lease.fence,
      ledger: snapshot,
      history,
      ...(head.tombstone ? { tombstone: head.tombstone } : {}),
    },
  );
  if (stored === 'lost') return endFencedOut(ports, run, 'another run');
  const key = receiptKey(path, run.id, run.round);
  const saved = await saveHead(ports, scope, lease, head, {
    history,
    ...finalizedBy(head, run.id, lease.fence),
    receipt: key,
    ...(run.pullRequest !== undefined && { branch: run.branch }),
    ...(run.settings.promotion?.soak && { promotes: true }),
    ...(run.settings.deployment && { hasDeployments: true }),
  });
  if (saved.promotes) await recordStageResult(ports, { run, report, receipt: key, ledger });
  await supersedeRollbacks(ports, run, report, head);
  await endIncludedRequests(ports, run, report, head);
  await clearEmptyLines(ports, run, lease, ledger, report);
  if (saved.hasDeployments) await endDeployments(ports, run, report, lease.fence);
  await publish(ports, run, report);
  if (report.status === 'partial') return pauseRun(ports, run, report, key);
  await dropNotes(ports, scope, head.notes);
  // Only a run's own earlier steps list it as open, so the head that this step read is recent enough.
  if (head.openRuns.includes(run.id)) await dropOpenRuns(ports, scope, [run.id]);
  // Only an installation lists its scopes on a schedule.
  if (ports.codeHost.deliveries && ledger.every(({ entries }) => entries.length === 0))
    await archiveHead(ports, runAddress(run), saved);
  if (report.kind === 'destroy' && report.status === 'complete') await deleteDriftStates(ports, scope);
  await endRun(ports, run, report, key, lines);
}

/** A release that is completed by a later round or a retry counts from then, not from its first attempt. */
function withoutUnfinished(
  history: Head['history'],
  run: Run,
  { status, selection }: RunReport,
  ledger: readonly LedgerLine[],
): Head['history'] {
  const isLate = status === 'complete' && !selection && (run.round > 1 || run.request.retryOf !== undefined);
  return isLate && history.at(-1)?.sha === run.commit && writtenBy(run.id, ledger).length > 0
    ? history.slice(0, -1)
    : history;
}

/** Whether another run has finalized since this run last wrote, making that run's commit the latest applied. */
function isOvertaken({ id, progress, approval }: Run, { settled }: Head): boolean {
  return (
    progress.ending !== undefined &&
    settled !== undefined &&
    settled.run !== id &&
    settled.fence > Math.max(approval.consumed?.fence ?? 0, progress.appliedUnder ?? 0)
  );
}

/** Ends a run that lost its lease. Its intents and entries are left for the new holder (P3). */
async function endFencedOut(ports: Ports, run: Run, holder: string): Promise<void> {
  const { lines } = await loadMaskedLines(ports, run);
  const problem: Problem = { code: 'LOCK_LOST', message: `The lease expired and is now held by ${holder}.` };
  const managed = await countManagedResources(ports, run);
  const report = buildReport(run, { status: 'fenced-out', lines, managed, finishedAt: isoNow(ports.clock), problem });
  await logEvent(ports, run, 'fenced out', { problem });
  await publishFencedOut(ports, run, report, holder);
  await endRun(ports, run, report, await storeReport(ports, report));
}
