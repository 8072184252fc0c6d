import { guardOf } from '../../approvals/gate/holds-of-run.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { protectedEnvironments } from '../../lifecycle/plan/load-plan.ts';
import { effectsByLine, loadRequestedPlan } from '../../lifecycle/plan/load-requested-plan.ts';
import { checkScopeHistory } from '../../lifecycle/start/check-commit.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { findActiveFreeze, frozenProblem } from '../../store/freezes/active-freeze.ts';
import { readHead } from '../../store/ledger/head.ts';
import { passChecksGate } from '../checks/gate.ts';
import { passPromotionGate } from '../promotion/gate.ts';
import { prepareForApproval } from './plan-for-approval.ts';

/** Prepares a run started from the dashboard. It is planned first even in unprotected environments, because it may apply only the requested changes. */
export async function prepareRequestedRun(ports: Ports, initial: Run): Promise<void> {
  const requested = await loadRequestedPlan(ports, initial);
  const promoted = requested && (await passPromotionGate(ports, initial, requested.loaded));
  const run = promoted && (await passChecksGate(ports, promoted, requested.loaded));
  if (!requested || !run) return;
  const { loaded, effects } = requested;
  const guard = await guardOf(ports.table, run, protectedEnvironments(ports, run, loaded));
  const { protects } = guard;
  const freeze = run.round === 1 ? await findActiveFreeze(ports, { ...run, settings: { protects } }) : undefined;
  if (freeze) return closeEarly(ports, run, 'failed', 'The environment is frozen.', frozenProblem(freeze));
  const past = await checkScopeHistory(ports, run, await readHead(ports.table, runScope(run)));
  if (past) return closeEarly(ports, run, past.is, past.why, past.problem);
  await prepareForApproval(ports, run, loaded, guard, effectsByLine(effects));
}
