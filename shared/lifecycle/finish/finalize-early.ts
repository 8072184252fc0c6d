import type { Problem } from '../../errors/error.ts';
import type { Decision } from '../../model/approval/decision.ts';
import type { RunStatus } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { isRemoval } from '../../model/run/run-kind.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { saveRunOrRetry } from '../../store/runs/run-store.ts';
import { finalizeRun } from './finalize.ts';

/** Whether an earlier round applied anything. `appliedUnder` covers writes that another run has since overwritten. */
export async function hasApplied(ports: Pick<Ports, 'table'>, run: Run): Promise<boolean> {
  if (run.appliedUnder !== undefined) return true;
  const ledger = await readLedger(ports.table, runScope(run));
  // A removal usually leaves the lines it wrote empty.
  return ledger.some((line) => line.lastRun === run.id && (line.entries.length > 0 || isRemoval(run.kind)));
}

/** Finalizes a run with a status that does not come from its lines, such as rejected or expired. */
export async function finalizeAs(ports: Ports, run: Run, ending: RunStatus, why: { problem?: Problem; answers?: readonly Decision[] } = {}): Promise<void> {
  const since = new Date(ports.clock.now()).toISOString();
  await finalizeRun(ports, await saveRunOrRetry(ports, run, { phase: 'settling', ending, status: 'open', since, ...why }));
}
