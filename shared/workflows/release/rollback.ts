import { withRestoreRedeploys } from '../../engine/restore/redeploy.ts';
import { restoredByRollback } from '../../engine/restore/selection.ts';
import { runningToolJobs } from '../../lifecycle/finish/finalize.ts';
import { destroyLines } from '../../lifecycle/prepare/destroy-lines.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { hasCrashed, isCancelled, type Run } from '../../model/run/run.ts';
import { appliesPlan } from '../../model/run/run-kind.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { count } from '../../render/text/labels.ts';
import { mustRollBack } from '../../reporting/report/build-report.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { enterLease } from '../../store/lease/lease.ts';
import { createdByRun } from '../../store/ledger/created-by-run.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { enterPhase } from '../../store/runs/enter-phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { readLinesOfRound } from '../../store/runs/run-store.ts';
import { stopRecordedJobs } from '../../store/tool-jobs/stop-recorded-jobs.ts';

export async function needsRollback(ports: Pick<Ports, 'table'>, run: Run): Promise<boolean> {
  if (!appliesPlan(run.kind) || isCancelled(run)) return false;
  return hasCrashed(run) || mustRollBack(run, await readLinesOfRound(ports.table, run));
}

/** Starts rolling back the changes of all rounds. Returns false if there are none. */
export async function rollBack(
  ports: BasePorts & Pick<Ports, 'objects' | 'keys' | 'tools'>,
  run: Run,
): Promise<boolean> {
  const scope = runScope(run);
  const head = await readHead(ports.table, scope);
  const [made, updated] = [createdByRun(run.id, head), restoredByRollback(run, head)];
  const ledger = await readLedger(ports.table, scope);
  await stopOwnToolJobs(ports, run, ledger);
  const lines = destroyLines(ledger, (line) => line.entries.some(made) || line.entries.some(updated));
  if (lines.length === 0) return false;
  const specs = new Map((await readLinesOfRound(ports.table, run)).map((line) => [line.spec.id, line.spec]));
  const inPlanOrder = lines.map((line) => ({
    ...line,
    spec: { ...line.spec, order: specs.get(line.spec.id)?.order ?? line.spec.order },
  }));
  const entered = await enterPhase(ports, run, {
    phase: 'rolling-back',
    lines: withRestoreRedeploys(run, inPlanOrder, ledger, updated),
    change: {},
    fence: 0,
  });
  if (entered) await logEvent(ports, entered, 'rolling back', { detail: count(lines.length, 'line') });
  return true;
}

/** Rollback must not start while a tool job is running. @throws RetryLater until the jobs have stopped. */
async function stopOwnToolJobs(
  ports: BasePorts & Pick<Ports, 'objects' | 'keys' | 'tools'>,
  run: Run,
  ledger: readonly LedgerLine[],
): Promise<void> {
  const running = runningToolJobs(run, ledger);
  if (running.length === 0) return;
  const entry = await enterLease(ports, runScope(run), run.id);
  if (entry.ours) await stopRecordedJobs(ports, runScope(run), entry.lease.fence, running);
}
