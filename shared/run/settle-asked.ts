import type { Decision } from '../approvals/decision.ts';
import type { Problem } from '../errors/error.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import type { Run } from './items.ts';
import { isRemoval, type RunStatus } from './report.ts';
import { runScope } from './run-scope.ts';
import { saveOrAgain } from './run-store.ts';
import { settle } from './settle.ts';
import type { ControlWorld } from './world.ts';

/** Whether an earlier round applied anything. `appliedUnder` covers writes that another run has since overwritten. */
export async function hasApplied(world: Pick<ControlWorld, 'table'>, run: Run): Promise<boolean> {
  if (run.appliedUnder !== undefined) return true;
  const ledger = await readLedger(world.table, runScope(run));
  // A removal usually leaves the lines it wrote empty.
  return ledger.some((line) => line.lastRun === run.id && (line.entries.length > 0 || isRemoval(run.kind)));
}

/** Finalizes a run with a status that does not come from its lines, such as rejected or expired. */
export async function settleAs(
  world: ControlWorld,
  run: Run,
  ending: RunStatus,
  why: { problem?: Problem; answers?: readonly Decision[] } = {},
): Promise<void> {
  const since = new Date(world.clock.now()).toISOString();
  await settle(world, await saveOrAgain(world, run, { phase: 'settling', ending, status: 'open', since, ...why }));
}
