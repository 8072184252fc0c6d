import { isUnreadable, type Problem } from '../../errors/error.ts';
import type { Decision } from '../../model/approval/decision.ts';
import { isRemoval } from '../../model/run/purpose/run-kind.ts';
import type { RunStatus } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { publish } from '../../reporting/publish/publish.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import { recordedRuling } from '../../store/approvals/rule-records.ts';
import { findActiveFreeze, frozenProblem } from '../../store/freezes/active-freeze.ts';
import { dropOpenRuns } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { countManagedResources } from '../../store/ledger/managed.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { saveRunOrRetry } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';
import { endRun } from './end-run.ts';
import { finalizeRun } from './finalize.ts';
import { hasWritten } from './has-written.ts';

/** Ends a run before any line of its round has started. If earlier rounds applied approved changes, finalizes the run so they get a receipt. */
export async function closeEarly(
  ports: Ports,
  run: Run,
  status: RunStatus,
  why: string,
  problem?: Problem,
): Promise<void> {
  const reason: Problem | undefined =
    problem ??
    (status === 'complete' || status === 'skipped'
      ? undefined
      : { code: status === 'stale' ? 'STALE' : 'SUPERSEDED', message: why });
  if (run.settings.gated && !isUnreadable(problem?.code) && (await hasApplied(ports, run)))
    return finalizeAs(ports, run, status, reason ? { problem: reason } : {});
  const unmasked = buildReport(run, {
    status,
    lines: [],
    managed: await countManagedResources(ports, run),
    finishedAt: isoNow(ports.clock),
    ...(reason ? { problem: reason } : {}),
  });
  const denied = reason?.code === 'RULE_DENIED' && (await recordedRuling(ports, run, true));
  const report = ports.redactor.maskJson({ ...unmasked, ...denied });
  const key = await storeReport(ports, report);
  await publish(ports, run, report);
  if (run.approval.request) await dropOpenRuns(ports, runScope(run), [run.id]);
  await endRun(ports, run, report, key);
}

/** Whether an earlier round applied anything. `appliedUnder` covers writes that another run has since overwritten. */
export async function hasApplied(ports: Pick<Ports, 'table'>, run: Run): Promise<boolean> {
  if (run.progress.appliedUnder !== undefined) return true;
  const ledger = await readLedger(ports.table, runScope(run));
  // A removal usually leaves the lines it wrote empty.
  return ledger.some((line) => line.lastRun === run.id && (line.entries.length > 0 || isRemoval(run.kind)));
}

/** Finalizes a run with a status that does not come from its lines, such as rejected or expired. */
export async function finalizeAs(
  ports: Ports,
  run: Run,
  ending: RunStatus,
  { problem, decisions }: { problem?: Problem; decisions?: readonly Decision[] } = {},
): Promise<void> {
  const settling = await saveRunOrRetry(ports, run, {
    phase: 'settling',
    status: 'open',
    since: isoNow(ports.clock),
    progress: { ending, ...(problem && { problem }) },
    approval: { ...(decisions && { finalDecisions: decisions }) },
  });
  await finalizeRun(ports, settling);
}

/** The freeze that stops a run that needs no approval. One that has written continues, so a release is not left half applied. */
export async function findBlockingFreeze(ports: Ports, run: Run): Promise<Problem | undefined> {
  const freeze = run.round > 1 && (await hasWritten(ports, run)) ? undefined : await findActiveFreeze(ports, run);
  return freeze && frozenProblem(freeze, run);
}
