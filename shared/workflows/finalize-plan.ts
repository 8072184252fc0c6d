import { withScannedDrift } from '../approvals/scanned-drift.ts';
import { together } from '../async/together.ts';
import { endRun } from '../lifecycle/finish/end-run.ts';
import { loadMaskedLines } from '../lifecycle/finish/finalize.ts';
import { judgePlanRun } from '../lifecycle/rules/plan-ruling.ts';
import type { Run } from '../model/run/run.ts';
import { runScope } from '../model/run/run-scope.ts';
import { publish } from '../reporting/publish/publish.ts';
import { buildReport, roundStatus } from '../reporting/report/build-report.ts';
import { findOrphans } from '../reporting/report/orphans.ts';
import { planInputs } from '../reporting/report/plan-inputs.ts';
import { blockConflictingLines } from '../reporting/report/resource-conflicts.ts';
import type { Ports } from '../runtime/ports.ts';
import { readLedger } from '../store/ledger/ledger-line.ts';
import { storeReport } from '../store/runs/reports.ts';
import { isoNow } from '../time/timestamps.ts';
import { openReview } from './approval/open-review.ts';

/** Stores and publishes a plan's report. Takes no lease and writes no receipt. */
export async function finalizePlan(ports: Ports, run: Run): Promise<void> {
  // A plan holds no lease, so its view of the ledger has no order to keep.
  const [{ lines: planned }, ledger] = await together([
    loadMaskedLines(ports, run),
    readLedger(ports.table, runScope(run)),
  ]);
  const lines = await withScannedDrift(ports, run, blockConflictingLines(planned));
  const { drift } = findOrphans(ports, run, ledger, lines);
  const judged = await judgePlanRun(ports, run, lines);
  const report = ports.redactor.maskJson({
    ...buildReport(run, {
      status: judged.problem ? 'failed' : roundStatus(run, lines),
      lines,
      inputs: planInputs(ports, lines),
      managed: 0,
      finishedAt: isoNow(ports.clock),
      drift,
    }),
    ...judged,
  });
  const shown = await openReview(ports, run, lines, report);
  const key = await storeReport(ports, shown.report);
  await publish(ports, shown.run, shown.report);
  await endRun(ports, shown.run, shown.report, key);
}
