import { markUsedHotfixes } from '../../approvals/decisions/used-hotfixes.ts';
import { guardOf } from '../../approvals/gate/holds-of-run.ts';
import { holdRolledBack } from '../../approvals/gate/rollback-holds.ts';
import { mustPlanForWindow } from '../../approvals/window-gate.ts';
import { together } from '../../async/together.ts';
import { waitForRemovals } from '../../lifecycle/control/make-way.ts';
import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { supersedeOlderRuns, supersedeOpenRuns } from '../../lifecycle/finish/supersede.ts';
import { type LoadedPlan, loadPlanOrEndRun, protectedEnvironments } from '../../lifecycle/plan/load-plan.ts';
import { effectsByLine, loadRequestedPlan } from '../../lifecycle/plan/load-requested-plan.ts';
import { scopePlans } from '../../lifecycle/plan/scope-plans.ts';
import { prepareLines } from '../../lifecycle/prepare/prepare-lines.ts';
import { checkBranchState, checkScopeHistory } from '../../lifecycle/start/check-commit.ts';
import { takeLease, withLeaseTtl } from '../../lifecycle/start/take-lease.ts';
import { verifyLedgerComplete } from '../../lifecycle/start/verify-ledger.ts';
import { followMoves } from '../../lifecycle/transfer/follow-moves.ts';
import { predecessorOf, transferOwnership } from '../../lifecycle/transfer/transfer-ownership.ts';
import type { HeldLease } from '../../model/ledger/entry.ts';
import { hasPurpose, purposeIf } from '../../model/run/purpose/purpose.ts';
import { purposeTraits, traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isPartialRun } from '../../model/run/purpose/selection.ts';
import { isDashboardRun, type Run, runAddress, runScope } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import { mainScope } from '../../plan/scope.ts';
import { announceHotfixes } from '../../reporting/publish/notifications/promotion-events.ts';
import { publishStart } from '../../reporting/publish/publish.ts';
import type { Ports } from '../../runtime/ports.ts';
import { findActiveFreeze, frozenProblem } from '../../store/freezes/active-freeze.ts';
import { grantLease, readLease } from '../../store/lease/lease.ts';
import { dropNotes, ensureHead, type Head, liveCommitsOf, readHead, saveHead } from '../../store/ledger/head.ts';
import { prefetchForStep } from '../../store/repositories/prefetch.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { freeStep, readRun, saveRunOrRetry, setRunKind } from '../../store/runs/run-store.ts';
import { channelKey, ledgerPrefix, linePrefix, runPartition, runSecretsKey, scopePartition } from '../../table/keys.ts';
import { readAhead } from '../../table/read-ahead.ts';
import { passChecksGate } from '../checks/gate.ts';
import { passWriteGate } from '../gate/write-gate.ts';
import { passPromotionGate } from '../promotion/gate.ts';
import { prepareVerification } from '../promotion/prepare-verification.ts';
import { type AdmittedRun, admitPreview } from './admit-preview.ts';
import { prepareForApproval } from './plan-for-approval.ts';
import { prepareDestroy } from './prepare-destroy.ts';
import { acceptsOptions } from './prepare-plan.ts';

/** Decides how to apply a commit: directly, after approval, or limited to a dashboard request. A closed pull request is destroyed instead. */
// mutation-point: apply.prepare
export async function prepareApply(base: Ports, requested: Run): Promise<void> {
  const run = await asLiveRepair(base, requested);
  const verification = purposeIf(run, 'verification');
  if (verification) return prepareVerification(base, run, verification.run);
  await waitForRemovals(base, run);
  const earlyFence = await takeLeaseEarly(base, run);
  const { files: ports, state } = await prefetchForStep(base, { ...run, plan: run.plan.path });
  const early = await checkBranchState(state, run);
  if (early.is === 'superseded' || early.is === 'stale')
    return closeEarly(ports, run, early.is, early.problem ?? early.why);
  if (early.is === 'destroy') return prepareDestroy(ports, run);
  if (traitsOf(run).appliesReleased) return prepareRollback(ports, run);
  if (isDashboardRun(run)) return prepareRequestedRun(ports, run);
  const admitted = await admitPreview(ports, run);
  if (admitted) await loadAndApply(ports, admitted, earlyFence);
}

async function loadAndApply(
  ports: Ports,
  { run: admitted, holdsLease }: AdmittedRun,
  earlyFence?: number,
): Promise<void> {
  const loaded = await loadPlanOrEndRun(ports, admitted);
  const promoted = loaded && (await passPromotionGate(ports, admitted, loaded));
  const run = promoted && (await passChecksGate(ports, promoted, loaded));
  if (!loaded || !run) return;
  const isCurrent = async (): Promise<boolean> =>
    (await checkBranchState(ports, run)).is === 'apply' &&
    !(await checkScopeHistory(ports, run, await readHead(ports.table, runScope(run))));
  const moved = await followMoves(
    ports,
    run,
    scopePlans(ports, run, loaded.policy, run.commit, [...loaded.lines, ...(loaded.leftOut ?? [])]),
    isCurrent,
  );
  if (moved?.stale !== undefined) return closeEarly(ports, moved.run, 'stale', moved.stale);
  if (moved && (await acceptsOptions(ports, moved.run, loaded)))
    await chooseGate(
      ports,
      { run: moved.run, holdsLease },
      { ...loaded, warnings: [...loaded.warnings, ...moved.warnings] },
      earlyFence,
    );
}

/** @param earlyFence the fence under which the commit was found to be current, if the run took the lease first. */
async function chooseGate(
  ports: Ports,
  { run, holdsLease }: AdmittedRun,
  loaded: LoadedPlan,
  earlyFence?: number,
): Promise<void> {
  const guard = await guardOf(ports.table, run, protectedEnvironments(ports, run, loaded));
  const isGated = guard.protects.length > 0 || mustPlanForWindow(ports, run, loaded.policy);
  // The policy may have changed since the event.
  const needsOtherLease = isGated || withLeaseTtl(run, loaded.policy).settings.leaseTtlMs !== undefined;
  if (earlyFence === undefined ? holdsLease && isGated : needsOtherLease) await releaseAndWake(ports, run);
  if (!isGated) return applyWithoutApproval(ports, run, loaded, earlyFence);
  // Do not request approval, or supersede other runs, for a commit that the approval check would refuse.
  const outdated = await checkScopeHistory(ports, run, await readHead(ports.table, runScope(run)));
  await (outdated
    ? closeEarly(ports, run, outdated.is, outdated.problem ?? outdated.why)
    : prepareForApproval(ports, run, loaded, guard));
}

/** Prepares an apply that needs no approval. */
async function applyWithoutApproval(base: Ports, waiting: Run, loaded: LoadedPlan, earlyFence?: number): Promise<void> {
  const leased = withLeaseTtl(waiting, loaded.policy);
  const held = await takeLease(base, leased);
  if (!held) return;
  const atGate = {
    lease: held.lease,
    removes: false,
    isCommitChecked: held.lease.fence === earlyFence,
    loadWork: () => ({ loaded }),
  };
  // All three follow the fencing, and only the first writes. An incomplete ledger matters only if the run goes on to apply.
  const [gate, [verified], table] = await together([
    passWriteGate(base, waiting, atGate),
    Promise.allSettled([verifyLedgerComplete(base, waiting)]),
    readForPrepare(base, waiting),
  ]);
  if (gate.is === 'destroy') return prepareDestroy(base, waiting);
  if (gate.is === 'held') return askInstead(base, waiting);
  if (gate.is !== 'open') return;
  const { run: initial, head } = gate;
  if (verified.status === 'rejected') throw verified.reason;

  const ports = { ...base, table };
  // This only finds out whether there is another scope to inherit from. The transfer reads it again.
  const [run, predecessor] = await together([
    setRunKind(ports, initial, 'apply', held.tookOver),
    predecessorOf(ports, initial),
  ]);
  await takeScope(ports, run, held.lease, head);
  if (predecessor) await transferOwnership(ports, run, held.lease);
  const { leaseTtlMs } = leased.settings;
  // The lines need not wait for GitHub: a late start never replaces the run's result on the check.
  const settings = leaseTtlMs === undefined ? {} : { leaseTtlMs };
  const approval = await markUsedHotfixes(ports, run, loaded.policy);
  await announceHotfixes(ports, run, approval);
  await together([
    publishStart(ports, run),
    prepareLines(ports, run, loaded, { kind: 'apply', warnings: loaded.warnings, settings, approval }, held.lease),
  ]);
}

/** The hold was set while the run waited for the lease, so the run is prepared again. */
async function askInstead(ports: Ports, run: Run): Promise<void> {
  await releaseAndWake(ports, run);
  await freeStep(ports, (await readRun(ports.table, run.id)) ?? run);
  await queueStep(ports, run);
}

/**
 * Under the lease and the step claim, only this step changes the ledger, the lines and the secrets, and it writes them conditionally. The
 * published ids only save a search at GitHub.
 */
function readForPrepare(ports: Ports, run: Run): Promise<Ports['table']> {
  const scope = runScope(run);
  return readAhead(ports, [
    { pk: scopePartition(scope), prefix: ledgerPrefix },
    { pk: runPartition(run.id), prefix: linePrefix },
    runSecretsKey(run.id),
    channelKey(scope),
  ]);
}

/** Supersedes other open runs, consumes event notes and clears the tombstone. */
async function takeScope(ports: Ports, run: Run, lease: HeldLease, head: Head): Promise<void> {
  const scope = runScope(run);
  await (isPartialRun(run) ? supersedeOlderRuns(ports, run) : supersedeOpenRuns(ports, run, head.openRuns));
  await dropNotes(ports, scope, head.notes);
  if (head.tombstone) await saveHead(ports, scope, lease, head, {}, ['tombstone']);
}

/**
 * A run normally reads its pull request twice: before it loads the plan, and again under the lease. When one event starts several runs that
 * need no approval, each takes a free lease and creates the scope's head first, so that one read serves as both (P6).
 * @returns the fence, or undefined if the run must check its commit first.
 */
async function takeLeaseEarly(ports: Ports, run: Run): Promise<number | undefined> {
  if (!run.request.leaseFirst || run.round > 1 || run.kind !== undefined) return undefined;
  const lease = await readLease(ports, runScope(run));
  // Only a run whose commit is known to be current may take over an expired lease.
  if (lease && !lease.released && lease.holder !== run.id) return undefined;
  const grant = await grantLease(ports, runScope(run), run.id);
  if (!grant.granted) return undefined;
  await ensureHead(ports, runAddress(run), grant.lease);
  return grant.lease.fence;
}

/** Prepares a run started from the dashboard. It is planned first even in unprotected environments, because it may apply only the requested changes. */
async function prepareRequestedRun(ports: Ports, initial: Run): Promise<void> {
  const requested = await loadRequestedPlan(ports, initial);
  const promoted = requested && (await passPromotionGate(ports, initial, requested.loaded));
  const run = promoted && (await passChecksGate(ports, promoted, requested.loaded));
  if (!requested || !run) return;
  const { loaded, effects } = requested;
  const guard = await guardOf(ports.table, run, protectedEnvironments(ports, run, loaded));
  const { protects } = guard;
  const freeze = run.round === 1 ? await findActiveFreeze(ports, { ...run, settings: { protects } }) : undefined;
  if (freeze) return closeEarly(ports, run, 'failed', frozenProblem(freeze));
  const past = await checkScopeHistory(ports, run, await readHead(ports.table, runScope(run)));
  if (past) return closeEarly(ports, run, past.is, past.problem ?? past.why);
  await prepareForApproval(ports, run, loaded, guard, effectsByLine(effects));
}

/** Prepares a rollback, or a repair after one. Both plan first in every environment, because the plan decides which lines stay (P19). */
async function prepareRollback(ports: Ports, initial: Run): Promise<void> {
  const loaded = await loadPlanOrEndRun(ports, initial);
  if (!loaded) return;
  const guard = await guardOf(ports.table, initial, protectedEnvironments(ports, initial, loaded));
  await holdRolledBack(ports, changedRun(initial, { settings: guard }));
  await prepareForApproval(ports, initial, loaded, guard);
}

/** `reconcile <line>` and `accept <line>` apply the whole of the latest commit, which after a rollback has the fault. */
async function asLiveRepair(ports: Ports, run: Run): Promise<Run> {
  const { options } = run.request;
  const lines = options.accept === undefined ? options.reconcile : [options.accept];
  if (!Array.isArray(lines) || run.scope !== mainScope || run.kind || !hasPurpose(run, 'release', 'apply')) return run;
  const live = liveCommitsOf(await readHead(ports.table, runScope(run)));
  if (!live) return run;
  const { intent, format } = purposeTraits['live-repair'];
  const request = { purpose: { name: 'live-repair', lines }, options, intent } as const;
  return saveRunOrRetry(ports, run, { request, commit: live.commit, format });
}
