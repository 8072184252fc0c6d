import { guardOf } from '../../approvals/gate/holds-of-run.ts';
import { holdRolledBack } from '../../approvals/gate/rollback-holds.ts';
import { loadPlanOrEndRun, protectedEnvironments } from '../../lifecycle/plan/load-plan.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { purposeTraits } from '../../model/run/purpose/purpose-traits.ts';
import type { Run } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { mainScope } from '../../plan/scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { liveCommitsOf, readHead } from '../../store/ledger/head.ts';
import { saveRunOrRetry } from '../../store/runs/run-store.ts';
import { prepareForApproval } from './plan-for-approval.ts';

/** Prepares a rollback, or a repair after one. Both plan first in every environment, because the plan decides which lines stay (P19). */
export async function prepareRollback(ports: Ports, initial: Run): Promise<void> {
  const loaded = await loadPlanOrEndRun(ports, initial);
  if (!loaded) return;
  const guard = await guardOf(ports.table, initial, protectedEnvironments(ports, initial, loaded));
  await holdRolledBack(ports, changedRun(initial, { settings: guard }));
  await prepareForApproval(ports, initial, loaded, guard);
}

/** `reconcile <line>` and `accept <line>` apply the whole of the latest commit, which after a rollback has the fault. */
export async function asLiveRepair(ports: Ports, run: Run): Promise<Run> {
  const { options } = run.request;
  const lines = options.accept === undefined ? options.reconcile : [options.accept];
  if (!Array.isArray(lines) || run.scope !== mainScope || run.kind || !hasPurpose(run, 'release', 'apply')) return run;
  const live = liveCommitsOf(await readHead(ports.table, runScope(run)));
  if (!live) return run;
  const { intent, format } = purposeTraits['live-repair'];
  const request = { purpose: { name: 'live-repair', lines }, options, intent } as const;
  return saveRunOrRetry(ports, run, { request, commit: live.commit, format });
}
