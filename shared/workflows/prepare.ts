import type { Problem } from '../errors/error.ts';
import { closeEarly } from '../lifecycle/finish/close-early.ts';
import { checkBranchState, checkCommitAge, checkScopeHistory } from '../lifecycle/prepare/check-commit.ts';
import { type LoadedPlan, loadPlanOrEndRun, protectedEnvironments } from '../lifecycle/prepare/load-plan.ts';
import { prepareLines } from '../lifecycle/prepare/prepare-lines.ts';
import { validateRecreate } from '../lifecycle/prepare/validate-recreate.ts';
import { verifyScopeReadable } from '../lifecycle/prepare/verify-ledger.ts';
import { predecessorOf } from '../lifecycle/transfer/predecessor.ts';
import { isRechecking, type Run } from '../model/run/run.ts';
import { runScope } from '../model/run/run-scope.ts';
import type { Ports } from '../runtime/ports.ts';
import { findActiveFreeze, frozenProblem } from '../store/freezes/active-freeze.ts';
import { readHead } from '../store/ledger/head.ts';
import { syncScanSchedules } from '../store/scans/update-schedule.ts';
import { scopeKey } from '../table/keys.ts';
import { resumeRecheck } from './approval/recheck.ts';
import { recover } from './recover/recover.ts';
import { prepareForApproval } from './release/plan-for-approval.ts';
import { prepareApply } from './release/prepare-apply.ts';
import { prepareDestroy } from './release/prepare-destroy.ts';
import { preparePrune } from './release/prepare-prune.ts';
import { prepareRequestedRun } from './release/prepare-requested-run.ts';
import { prepareScan } from './scan/prepare-scan.ts';

/** The first control step of a round. Checks made before taking the lease are repeated under it (P3). */
export async function prepare(ports: Ports, run: Run): Promise<void> {
  if (run.intent === 'recover') return recover(ports, run);
  if (run.intent === 'drift') return prepareScan(ports, run);
  if (isRechecking(run)) return resumeRecheck(ports, run);
  await verifyScopeReadable(ports, run);
  // mutation-point: plan.read-only
  if (run.intent === 'plan') return preparePlan(ports, run);
  if (run.intent === 'prune') return preparePrune(ports, run);
  const early = await checkBranchState(ports, run);
  if (early.is === 'superseded' || early.is === 'stale') return closeEarly(ports, run, early.is, early.why);
  if (early.is === 'destroy') return prepareDestroy(ports, run);
  if (run.options.ticked) return prepareRequestedRun(ports, run);
  const loaded = await loadForRun(ports, run);
  if (!loaded) return;
  // A run that once required approval still does, even if policy has been relaxed.
  const protects = [...new Set([...(run.protects ?? []), ...protectedEnvironments(ports, run, loaded)])].sort();
  if (protects.length === 0) return prepareApply(ports, run, loaded);
  // Do not request approval, or supersede other runs, for a commit that the approval check would refuse.
  const outdated = await checkScopeHistory(ports, run, await readHead(ports.table, runScope(run)));
  await (outdated ? closeEarly(ports, run, outdated.is, outdated.why) : prepareForApproval(ports, run, loaded, protects));
}

/** Loads the plan and validates the run's options. Returns undefined if that ended the run. */
async function loadForRun(ports: Ports, run: Run): Promise<LoadedPlan | undefined> {
  const loaded = await loadPlanOrEndRun(ports, run);
  if (!loaded) return undefined;
  await syncScanSchedules(ports, run.repository, loaded.policy);
  const problem = await validateRecreate(ports, run, loaded.lines);
  if (problem) await closeEarly(ports, run, 'failed', problem.message, problem);
  return problem ? undefined : loaded;
}

/** A plan takes no lease. An outdated commit is planned with a warning. */
async function preparePlan(ports: Ports, run: Run): Promise<void> {
  const loaded = await loadForRun(ports, run);
  if (!loaded) return;
  const head = await readHead(ports.table, runScope(run));
  const age = head ? await checkCommitAge(ports, run, head) : undefined;
  const stale: Problem[] = age?.is === 'stale' ? [{ code: 'STALE', message: age.why }] : [];
  const predecessor = await predecessorOf(ports, run);
  // Show the approvals that an apply would require.
  const protects = protectedEnvironments(ports, run, loaded);
  const freeze = await findActiveFreeze(ports, { ...run, protects });
  const before = predecessor ? { predecessor: scopeKey(predecessor) } : {};
  const protection = protects.length > 0 ? { protects } : {};
  await prepareLines(ports, run, loaded, {
    kind: 'plan',
    warnings: [...loaded.warnings, ...stale, ...(freeze ? [frozenProblem(freeze)] : [])],
    ...before,
    ...protection,
  });
}
