import { holdUndone } from '../../approvals/gate/automatic-holds.ts';
import { whyPruneWaits } from '../../approvals/gate/rollback-holds.ts';
import { removalGate } from '../../approvals/removal-gate.ts';
import { leftByUndo } from '../../engine/restore/report.ts';
import { advised, type Step } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { endRun } from '../../lifecycle/finish/end-run.ts';
import { adoptLost, lostToForget } from '../../lifecycle/lost/record-lost.ts';
import { takeLease } from '../../lifecycle/start/take-lease.ts';
import { verifyLedgerComplete } from '../../lifecycle/start/verify-ledger.ts';
import { successorsIn } from '../../model/kinds/successor.ts';
import { isOrphan, type LedgerLine } from '../../model/ledger/entry.ts';
import { hasPurpose, purposeIf, removedLine } from '../../model/run/purpose/purpose.ts';
import type { LiveCommits } from '../../model/run/purpose/rollback.ts';
import { keepsResources, type Run, runScope } from '../../model/run/run.ts';
import { idPattern } from '../../plan/schema.ts';
import { publish } from '../../reporting/publish/publish.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import { orphanDrift } from '../../reporting/report/orphans.ts';
import type { Ports } from '../../runtime/ports.ts';
import { dropNotes, liveCommitsOf, readHead } from '../../store/ledger/head.ts';
import { countManagedResources, readLedger } from '../../store/ledger/ledger-line.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { setRunKind } from '../../store/runs/run-store.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { isoNow } from '../../time/timestamps.ts';
import { passWriteGate } from '../gate/write-gate.ts';
import { prepareRemovalForApproval, selectForRemoval, startRemoval } from './prepare-removal.ts';

/**
 * Removes orphans or, for an undo, the resources that one run created. Works like a destroy but records no tombstone or commit. Without
 * confirmation it only lists the orphans. Protected resources require approval.
 */
export async function preparePrune(ports: Ports, initial: Run): Promise<void> {
  const scope = runScope(initial);
  if (!keepsResources(initial) && !(await readHead(ports.table, scope)))
    return closeEarly(ports, initial, 'complete', 'There is nothing to remove.');
  const lost = await lostToForget(ports, initial);
  if (!Array.isArray(lost)) return closeEarly(ports, initial, 'failed', lost);
  const invalid = keepsResources(initial) && lost.length === 0 ? await invalidTransfer(ports, initial) : undefined;
  if (invalid) return closeEarly(ports, initial, 'failed', invalid);
  if (hasPurpose(initial, 'list-orphans')) return showOrphans(ports, initial);
  const held = await takeLease(ports, initial);
  if (!held) return;
  const onHold = await whyPruneWaits(ports, initial);
  if (onHold) return closeEarly(ports, initial, 'failed', onHold);
  await verifyLedgerComplete(ports, initial);
  if (lost.length > 0) await adoptLost(ports, initial, held.lease, lost);
  const ledger = await readLedger(ports.table, scope);
  const [only, undo] = [removedLine(initial), purposeIf(initial, 'undo')];
  const wanted = selectForRemoval(initial, ledger);
  const isEmpty = wanted.length + leftByUndo(initial, ledger).length === 0;
  const undoing = await holdUndone(ports, initial, wanted.length > 0);
  // A run that already requested approval must replan to complete its stale record.
  if (isEmpty && undo && !undo.restore && initial.settings.protects === undefined)
    return closeEarly(ports, undoing, 'complete', 'Nothing is left to undo.');
  const gate = await removalGate(ports, undoing, wanted);
  if (gate.is === 'asked') return prepareRemovalForApproval(ports, undoing, 'prune', ledger, gate);
  const passed = await passWriteGate(
    ports,
    { ...undoing, kind: 'prune' },
    { lease: held.lease, removes: true, loadWork: () => ({}) },
  );
  if (passed.is !== 'open') return;
  const missing =
    wanted.length === 0 && only !== undefined
      ? nothingToRemove(initial, only, ledger, liveCommitsOf(passed.head))
      : undefined;
  const problem = missing ?? (gate.is === 'refused' ? gate.problem : undefined);
  if (problem) return closeEarly(ports, undoing, 'failed', problem);
  const run = await setRunKind(ports, undoing, 'prune', held.tookOver);
  await dropNotes(ports, scope, passed.head.notes);
  await startRemoval(ports, run, ledger, held.lease);
}

/** Read-only, so no lease is needed. */
async function showOrphans(ports: Ports, run: Run): Promise<void> {
  const ledger = await readLedger(ports.table, runScope(run));
  const declared = successorsIn(ports.registry, ledger);
  const drift = ledger.flatMap((line) =>
    line.entries.filter(isOrphan).map((entry) => orphanDrift({ ledger, declared, lines: [] }, line, entry)),
  );
  const finishedAt = isoNow(ports.clock);
  const report = ports.redactor.maskJson(
    buildReport(run, {
      status: 'complete',
      lines: [],
      managed: await countManagedResources(ports, run),
      finishedAt,
      drift,
    }),
  );
  const key = await storeReport(ports, report);
  await publish(ports, run, report);
  await endRun(ports, run, report, key);
}

async function invalidTransfer(ports: Pick<Ports, 'table'>, run: Run): Promise<Problem | undefined> {
  if (purposeIf(run, 'move')?.to.plan.name === run.plan.name)
    return {
      code: 'USAGE',
      message: `The resources are already in plan ${run.plan.name}.`,
      hint: 'To rename a line, change its id in the plan file and apply it.',
    };
  const as = purposeIf(run, 'move')?.to.line;
  if (as !== undefined && !idPattern.test(as))
    return {
      code: 'USAGE',
      message: `${quoted(as)} is not a line id.`,
      hint: 'Start with a lowercase letter, and use only those, digits, `_` and `-`.',
    };
  if (await readHead(ports.table, runScope(run))) return undefined;
  return {
    code: 'USAGE',
    message: `Plan ${run.plan.name} manages nothing in ${run.environment}, scope ${run.scope}.`,
    hint: 'Check --plan, --env, --branch and --pr.',
  };
}

const nothingToRemove = (run: Run, line: string, ledger: readonly LedgerLine[], live?: LiveCommits): Problem =>
  keepsResources(run) && !purposeIf(run, 'forget')?.orphans
    ? notRecorded(line, ledger)
    : noOrphans(run, line, ledger, live);

function notRecorded(line: string, ledger: readonly LedgerLine[]): Problem {
  const lines = ledger.filter(({ entries }) => entries.length > 0).map((one) => one.line);
  const where = lines.length === 0 ? 'This scope manages no resources.' : `Lines with resources: ${listed(lines)}.`;
  return {
    code: 'USAGE',
    message: `Line ${quoted(line)} has no resources. ${where}`,
    next: [{ verb: 'list-resources', to: 'list managed resources' }],
  };
}

function noOrphans(
  { request, environment }: Run,
  line: string,
  ledger: readonly LedgerLine[],
  live?: LiveCommits,
): Problem {
  const lines = ledger.filter(({ entries }) => entries.some(isOrphan)).map((one) => one.line);
  const where = lines.length === 0 ? 'This scope has no orphans.' : `Lines with orphans: ${listed(lines)}.`;
  const message = `Line ${quoted(line)} has no orphaned resources. ${where}`;
  if (!ledger.some((one) => one.line === line && one.entries.length > 0))
    return { code: 'USAGE', message, next: [{ verb: 'list-orphans', to: 'list orphans' }] };
  if (live) {
    const hint = `${environment} is rolled back to ${live.commit.slice(0, 7)}, and the line is in use. Release the fix first.`;
    return { code: 'USAGE', message, hint };
  }
  // A line removed from the plan file is orphaned only once that plan is applied.
  const again: Step =
    request.purpose.name === 'forget' ? { verb: 'forget', line, flags: { orphans: true } } : { verb: 'prune', line };
  const advice = advised(
    'A resource becomes an orphan once it has left the plan file and an apply has completed.',
    { verb: 'apply', first: 'remove it from the plan file' },
    { ...again, when: 'Once that has run' },
  );
  return { code: 'USAGE', message, ...advice };
}
