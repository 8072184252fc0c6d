import type { Decision } from '../approvals/decision.ts';
import type { Problem } from '../errors/error.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import type { Run } from './items.ts';
import { isRemoval, type RunStatus } from './report.ts';
import { runScope } from './run-scope.ts';
import { saveRunOrRetry } from './run-store.ts';
import { finalizeRun } from './settle.ts';
import type { Ports } from './world.ts';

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
