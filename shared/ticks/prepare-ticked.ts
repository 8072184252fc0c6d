import { findActiveFreeze, frozenProblem } from '../freeze/frozen.ts';
import { readHead } from '../ledger/head.ts';
import { closeEarly } from '../run/close-early.ts';
import type { Run } from '../run/items.ts';
import { protectedEnvironments } from '../run/load-plan.ts';
import { prepareForApproval } from '../run/prepare-gated.ts';
import { runScope } from '../run/run-scope.ts';
import type { Ports } from '../run/world.ts';
import { checkScopeHistory } from '../run/world-judgement.ts';
import { effectsByLine, loadRequestedPlan } from './load-ticked.ts';

/** Prepares a run started from the dashboard. It is planned first even in unprotected environments, because it may apply only the requested changes. */
export async function prepareRequestedRun(ports: Ports, run: Run): Promise<void> {
  const requested = await loadRequestedPlan(ports, run);
  if (!requested) return;
  const { loaded, effects } = requested;
  const protects = [...new Set([...(run.protects ?? []), ...protectedEnvironments(ports, run, loaded)])].sort();
  const freeze = run.round === 1 ? await findActiveFreeze(ports, { ...run, protects }) : undefined;
  if (freeze) return closeEarly(ports, run, 'failed', 'The environment is frozen.', frozenProblem(freeze));
  const past = await checkScopeHistory(ports, run, await readHead(ports.table, runScope(run)));
  if (past) return closeEarly(ports, run, past.is, past.why);
  await prepareForApproval(ports, run, loaded, protects, effectsByLine(effects));
}
