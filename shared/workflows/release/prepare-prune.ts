import { removalGate } from '../../approvals/removal-gate.ts';
import { withRestoreRedeploys } from '../../engine/restore/redeploy.ts';
import { restoredByUndo } from '../../engine/restore/selection.ts';
import type { Problem } from '../../errors/error.ts';
import { listed, quoted } from '../../errors/quoted.ts';
import { closeEarly, endIfFrozen } from '../../lifecycle/finish/close-early.ts';
import { endRun } from '../../lifecycle/finish/end-run.ts';
import { destroyLines } from '../../lifecycle/prepare/destroy-lines.ts';
import { stacksOfRemoval } from '../../lifecycle/prepare/prepare-stacks.ts';
import { storeRemovalSecrets } from '../../lifecycle/prepare/store-secrets.ts';
import { takeLease } from '../../lifecycle/prepare/take-lease.ts';
import { verifyLedgerComplete } from '../../lifecycle/prepare/verify-ledger.ts';
import { isOrphan, type LedgerLine } from '../../model/ledger/entry.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { shellQuote } from '../../model/run/suggested-commands.ts';
import { publish } from '../../reporting/publish/publish.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import { orphanDrift } from '../../reporting/report/orphans.ts';
import type { Ports } from '../../runtime/ports.ts';
import { dropNotes, readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { countManagedResources } from '../../store/ledger/managed.ts';
import { enterPhase } from '../../store/runs/enter-phase.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { setRunKind } from '../../store/runs/run-store.ts';
import { prepareRemovalForApproval, selectForRemoval } from './prepare-removal.ts';

/**
 * Removes orphans or, for an undo, the resources that one run created. Works like a destroy but records no tombstone or commit. Without
 * confirmation it only lists the orphans. Protected resources require approval.
 */
export async function preparePrune(ports: Ports, initial: Run): Promise<void> {
  const scope = runScope(initial);
  if (!(await readHead(ports.table, scope))) return closeEarly(ports, initial, 'complete', 'There is nothing to remove.');
  if (!initial.options.confirmed) return showOrphans(ports, initial);
  const held = await takeLease(ports, initial);
  if (!held) return;
  await verifyLedgerComplete(ports, initial);
  const ledger = await readLedger(ports.table, scope);
  const { only, undo, restore } = initial.options;
  const wanted = selectForRemoval(initial, ledger);
  // A run that already requested approval must replan to complete its stale record.
  if (wanted.length === 0 && undo !== undefined && !restore && initial.protects === undefined)
    return closeEarly(ports, initial, 'complete', 'Nothing is left to undo.');
  const gate = await removalGate(ports, initial, wanted);
  if (gate.is === 'asked') return prepareRemovalForApproval(ports, initial, 'prune', ledger, gate);
  if (await endIfFrozen(ports, initial)) return;
  const missing = wanted.length === 0 && only !== undefined ? noOrphans(only, ledger) : undefined;
  const problem = missing ?? (gate.is === 'refused' ? gate.problem : undefined);
  if (problem) return closeEarly(ports, initial, 'failed', problem.message, problem);
  const run = await setRunKind(ports, initial, 'prune', held.tookOver);
  await dropNotes(ports, scope, (await readHead(ports.table, scope))?.notes ?? []);
  const entries = wanted.flatMap((line) => line.entries);
  const stacks = await stacksOfRemoval(ports, run, wanted);
  await storeRemovalSecrets(ports, run, ledger, entries, stacks.tools);
  const lines = withRestoreRedeploys(run, await stacks.give(destroyLines(wanted)), ledger, restoredByUndo(run));
  const entered = await enterPhase(ports, run, { phase: 'applying', lines, change: stacks.sources, fence: held.tenure.fence });
  if (entered) await logEvent(ports, entered, entered.tookOver ? 'took over' : 'prepared', { detail: `${entries.length} resources` });
}

/** Read-only, so no lease is needed. */
async function showOrphans(ports: Ports, run: Run): Promise<void> {
  const ledger = await readLedger(ports.table, runScope(run));
  const drift = ledger.flatMap((line) => line.entries.filter(isOrphan).map((entry) => orphanDrift(line, entry)));
  const finishedAt = new Date(ports.clock.now()).toISOString();
  const report = ports.redactor.maskJson(
    buildReport(run, { status: 'complete', lines: [], managed: await countManagedResources(ports, run), finishedAt, drift }),
  );
  const key = await storeReport(ports, report);
  await publish(ports, run, report);
  await endRun(ports, run, report, key);
}

function noOrphans(line: string, ledger: readonly LedgerLine[]): Problem {
  const lines = ledger.filter(({ entries }) => entries.some(isOrphan)).map((one) => one.line);
  const where = lines.length === 0 ? 'This scope has no orphans.' : `Lines with orphans: ${listed(lines)}.`;
  const message = `Line ${quoted(line)} has no orphaned resources. ${where}`;
  if (!ledger.some((one) => one.line === line && one.entries.length > 0)) return { code: 'USAGE', message, hint: 'Run `lockkeeper prune` to list orphans.' };
  // A line removed from the plan file is orphaned only once that plan is applied.
  const hint = `Remove the line from the plan file and run \`lockkeeper apply\`, then \`lockkeeper prune ${shellQuote(line)}\`.`;
  return { code: 'USAGE', message, hint };
}
