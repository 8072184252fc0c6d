import type { Problem } from '../../errors/error.ts';
import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import { takeLease } from '../../lifecycle/start/take-lease.ts';
import { findChangedValues } from '../../model/approval/differences.ts';
import { findPlanDocument, ledgerVersions, type PlanDocument } from '../../model/approval/plan-document.ts';
import type { HeldLease } from '../../model/ledger/entry.ts';
import { isShownIn, overwritesOf } from '../../model/run/lines/overwrites.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { type RecheckingRun, type Run, type RunWithRequest, runScope } from '../../model/run/run.ts';
import { type ConsumedApproval, wasApproved } from '../../model/run/run-approval.ts';
import type { RunUpdate } from '../../model/run/run-change.ts';
import { hasNewRisks } from '../../model/schema/risks.ts';
import { requiresRecheck } from '../../policy/policy.ts';
import { isStack } from '../../runtime/line-call.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { closeApprovalRequest } from '../../store/approvals/approval-request.ts';
import { closeOrigins } from '../../store/approvals/carried-decisions.ts';
import { readShownReport } from '../../store/approvals/previous-request.ts';
import { compareReplanned, recordStale } from '../../store/approvals/stale-plans.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { freedStep, planStateKey, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';
import { approvalProgress, endIfRejectedMeanwhile, logBreakGlass } from '../gate/consume-approval.ts';
import { type ApprovedWork, loadApprovedWork } from './approved-work.ts';

/**
 * A recheck plans every line again under the lease, in its own round, before anything is applied. If the changes match, the run returns to the
 * approval check. Otherwise it records `plan.stale` and requests approval for the new plan.
 * A passed recheck is not repeated under the same lease grant, or when the run resumes after a wait (P2).
 */
export function needsRecheck(
  run: Run,
  { policy }: Pick<ApprovedWork, 'policy'>,
  consumed: ConsumedApproval,
  lease: HeldLease,
): boolean {
  const { recheck } = run.approval;
  const done =
    recheck?.q === consumed.q && recheck.holds === true && (recheck.round < run.round || recheck.fence === lease.fence);
  // mutation-point: approval.recheck
  return wasApproved(consumed) && !done && requiresRecheck(policy, run.settings.protects ?? [run.environment]);
}

/** Consumes the approval whatever the recheck finds. From here on, only `cancel` stops the run. */
export async function beginRecheck(
  ports: Ports,
  run: RunWithRequest,
  consumed: ConsumedApproval,
  lease: HeldLease,
  approvedWork: ApprovedWork,
  cause: { readonly afterScan?: true },
): Promise<void> {
  await closeApprovalRequest(ports, { ...consumed, run: run.id });
  await closeOrigins(ports, run);
  const round = run.round + 1;
  const recheck = { q: consumed.q, round, fence: lease.fence, ...cause };
  await logBreakGlass(ports, run, consumed);
  const begun = await saveRunOrRetry(
    ports,
    run,
    { phase: 'preparing', round, approval: { recheck, consumed: { ...consumed, round } } },
    ['progress.cursor'],
  );
  if (await endIfRejectedMeanwhile(ports, begun, run.approval.consumed, approvedWork.policy)) return;
  await logEvent(ports, begun, 'rechecking', { detail: consumed.digest });
  await inspectAgain(ports, begun, approvedWork);
}

/** Resumes an interrupted recheck. If the lease was lost meanwhile, the approval check starts over. */
export async function resumeRecheck(ports: Ports, run: RunWithRequest): Promise<void> {
  const held = await takeLease(ports, run);
  if (!held) return;
  if (held.lease.fence !== run.approval.recheck?.fence) return enterApprovalCheck(ports, run);
  const approvedWork = await loadApprovedWork(ports, run);
  if (approvedWork) await inspectAgain(ports, run, approvedWork);
}

async function inspectAgain(
  ports: Pick<Ports, 'objects' | 'table'>,
  run: Run,
  approvedWork: ApprovedWork,
): Promise<void> {
  const state = ledgerVersions(await readLedger(ports.table, runScope(run)));
  await ports.objects.put(planStateKey(run), JSON.stringify(state), { ifAbsent: true });
  await approvedWork.plan(run, run.settings.protects ?? [run.environment]);
}

/** Moves the run to `guarding` without the state machine, and queues the step that checks the approval. */
export async function enterApprovalCheck(
  ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids'>,
  run: RunWithRequest,
  change: Pick<RunUpdate, 'approval'> = {},
): Promise<void> {
  const since = isoNow(ports.clock);
  await saveRunOrRetry(ports, run, {
    ...change,
    phase: 'guarding',
    status: 'open',
    since,
    progress: { step: freedStep(run) },
  });
  await queueStep(ports, run);
}

/** Undefined if the recheck passed; otherwise the run that needs a new approval, or an error. */
export type RecheckResult = { readonly run: Run } | { readonly problem: Problem } | undefined;

/** Stacks apply a saved plan and, unlike other lines, do not compare values just before writing. The recheck compares their values instead. */
function haveStackValuesChanged(ports: Pick<Ports, 'registry'>, approved: PlanDocument, fresh: PlanDocument): boolean {
  const stacks = new Set(
    fresh.lines.filter((line) => isStack(ports, line)).flatMap(({ effects }) => effects.map(({ address }) => address)),
  );
  return stacks.size > 0 && findChangedValues(approved, fresh).some(({ address }) => stacks.has(address));
}

/** An outside edit does not change a plan that is made from the tool's state. So the edits are compared with those that the request showed. */
async function hasUnseenEdits(
  ports: Pick<Ports, 'objects' | 'table'>,
  run: RecheckingRun,
  lines: readonly RunLine[],
): Promise<boolean> {
  const found = overwritesOf(lines).filter(({ rechecked }) => rechecked);
  const shown = found.length > 0 ? ((await readShownReport(ports, run))?.overwrites ?? []) : [];
  return found.some((one) => !isShownIn(shown, one));
}

/** With `on_failure: continue`, a blocked line does not fail the plan, and may have had no changes to lose. */
const leavesOutMore = (approved: PlanDocument, fresh: PlanDocument): boolean =>
  fresh.lines.some(({ id, leftOut }) => leftOut && !approved.lines.some((line) => line.id === id && line.leftOut));

/** A migration's evidence can grow while its request waits. Row estimates and times are not compared. */
const hasUnseenRisks = (approved: PlanDocument, fresh: PlanDocument): boolean =>
  fresh.lines.some(({ id, schema }) => hasNewRisks(approved.lines.find((line) => line.id === id)?.schema, schema));

/**
 * Compares the fresh plan with the approved plan by address and action; each line compares values before it writes. If they match, the
 * approved plan runs. Otherwise records `plan.stale`, discards the approval and releases the lease.
 */
export async function evaluateRecheck(
  ports: BasePorts & Pick<Ports, 'objects' | 'registry'>,
  run: RecheckingRun,
  lines: readonly RunLine[],
  { document, digest }: { readonly document: PlanDocument; readonly digest: string },
): Promise<RecheckResult> {
  const { consumed, recheck } = run.approval;
  const approved = await findPlanDocument(ports.objects, consumed.digest);
  if (!approved.document) return { problem: approved.problem };
  const found = compareReplanned(approved.document, document, digest);
  const isBlocked = recheck.afterScan && leavesOutMore(approved.document, document);
  const isUnseen = hasUnseenRisks(approved.document, document) || (await hasUnseenEdits(ports, run, lines));
  if (!found.differs && !isBlocked && !isUnseen && !haveStackValuesChanged(ports, approved.document, document)) {
    await enterApprovalCheck(ports, run, { approval: { recheck: { ...recheck, holds: true } } });
    return undefined;
  }
  // The stale record belongs to the approved round, not the recheck round.
  await recordStale(ports, { ...run, round: run.round - 1 }, 'guard', 'drift', found);
  const saved = await saveRunOrRetry(ports, run, {}, approvalProgress);
  await logEvent(ports, saved, 'plan.stale', { detail: consumed.digest });
  await releaseAndWake(ports, saved);
  return { run: saved };
}
