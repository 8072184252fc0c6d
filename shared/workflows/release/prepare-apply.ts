import { closeEarly, endIfFrozen } from '../../lifecycle/finish/close-early.ts';
import { supersedeOpenRuns } from '../../lifecycle/finish/supersede.ts';
import { checkBranchState, checkScopeHistory } from '../../lifecycle/prepare/check-commit.ts';
import type { LoadedPlan } from '../../lifecycle/prepare/load-plan.ts';
import { protectedEnvironments } from '../../lifecycle/prepare/load-plan.ts';
import { prepareLines } from '../../lifecycle/prepare/prepare-lines.ts';
import { takeLease, withLeaseTtl } from '../../lifecycle/prepare/take-lease.ts';
import { verifyLedgerComplete } from '../../lifecycle/prepare/verify-ledger.ts';
import { transferOwnership } from '../../lifecycle/transfer/transfer-ownership.ts';
import type { Tenure } from '../../model/ledger/tenure.ts';
import type { Run } from '../../model/run/run.ts';
import { isDashboardRun } from '../../model/run/run.ts';
import { runAddress, runScope } from '../../model/run/run-scope.ts';
import { publishStart } from '../../reporting/publish/publish.ts';
import type { Ports } from '../../runtime/ports.ts';
import { dropNotes, ensureHead, type Head, readHead, saveHead } from '../../store/ledger/head.ts';
import { setRunKind } from '../../store/runs/run-store.ts';
import { prepareForApproval } from './plan-for-approval.ts';
import { prepareDestroy } from './prepare-destroy.ts';
import { loadForRun } from './prepare-plan.ts';
import { prepareRequestedRun } from './prepare-requested-run.ts';

/** Decides how to apply a commit: directly, after approval, or limited to a dashboard request. A closed pull request is destroyed instead. */
// mutation-point: apply.prepare
export async function prepareApply(ports: Ports, run: Run): Promise<void> {
  const early = await checkBranchState(ports, run);
  if (early.is === 'superseded' || early.is === 'stale') return closeEarly(ports, run, early.is, early.why);
  if (early.is === 'destroy') return prepareDestroy(ports, run);
  if (isDashboardRun(run)) return prepareRequestedRun(ports, run);
  const loaded = await loadForRun(ports, run);
  if (!loaded) return;
  // A run that once required approval still does, even if policy has been relaxed.
  const protects = [...new Set([...(run.protects ?? []), ...protectedEnvironments(ports, run, loaded)])].sort();
  if (protects.length === 0) return applyWithoutApproval(ports, run, loaded);
  // Do not request approval, or supersede other runs, for a commit that the approval check would refuse.
  const outdated = await checkScopeHistory(ports, run, await readHead(ports.table, runScope(run)));
  await (outdated ? closeEarly(ports, run, outdated.is, outdated.why) : prepareForApproval(ports, run, loaded, protects));
}

/**
 * Prepares an apply that needs no approval. The head is created before GitHub is queried, so if the pull request closes afterwards, that event
 * finds the scope and destroys it.
 */
async function applyWithoutApproval(ports: Ports, initial: Run, loaded: LoadedPlan): Promise<void> {
  const leased = withLeaseTtl(initial, loaded.policy);
  const held = await takeLease(ports, leased);
  if (!held) return;
  const head = await ensureHead(ports, runAddress(initial), held.tenure);
  const verdict = await checkBranchState(ports, initial);
  if (verdict.is === 'superseded' || verdict.is === 'stale') return closeEarly(ports, initial, verdict.is, verdict.why);
  if (verdict.is === 'destroy') return prepareDestroy(ports, initial);
  const outdated = await checkScopeHistory(ports, initial, head);
  if (outdated) return closeEarly(ports, initial, outdated.is, outdated.why);

  if (await endIfFrozen(ports, initial)) return;
  await verifyLedgerComplete(ports, initial);
  const run = await setRunKind(ports, initial, 'apply', held.tookOver);
  await takeScope(ports, run, held.tenure, head);
  await transferOwnership(ports, run, held.tenure);
  await publishStart(ports, run);
  const { leaseTtlMs } = leased;
  await prepareLines(ports, run, loaded, { kind: 'apply', warnings: loaded.warnings, ...(leaseTtlMs !== undefined && { leaseTtlMs }) }, held.tenure);
}

/** Supersedes other open runs, consumes event notes and clears the tombstone. */
async function takeScope(ports: Ports, run: Run, tenure: Tenure, head: Head): Promise<void> {
  const scope = runScope(run);
  await supersedeOpenRuns(ports, run, head.openRuns);
  await dropNotes(ports, scope, head.notes);
  if (head.tombstone) await saveHead(ports, scope, tenure, head, {}, ['tombstone']);
}
