import { assessPlan } from '../../approvals/assess-plan.ts';
import { carryDecisions, carryNothing } from '../../approvals/carry-decisions.ts';
import { compareWithRequested, staleRequestProblem } from '../../approvals/compare-requested.ts';
import type { DecisionOutcome } from '../../approvals/decisions/evaluate-decisions.ts';
import { evaluateApprovalRequest } from '../../approvals/evaluate-request.ts';
import { withScannedDrift } from '../../approvals/scanned-drift.ts';
import { emptyResult } from '../../engine/values/job-outcomes.ts';
import { decryptSecretsAndOutputs } from '../../engine/values/run-secrets.ts';
import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { closeEarly, finalizeAs, hasApplied } from '../../lifecycle/finish/close-early.ts';
import { endRun } from '../../lifecycle/finish/end-run.ts';
import { recordFacts } from '../../lifecycle/rules/gather-facts.ts';
import { findPlanDocument, type PlanDocument, wouldWrite } from '../../model/approval/plan-document.ts';
import { kindPartOf } from '../../model/run/lines/line-result.ts';
import { rehearsalFailed } from '../../model/run/lines/rehearsal.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { runLineCodec } from '../../model/run/lines/run-line-codec.ts';
import { continuesOnFailure, isLeftOut } from '../../model/run/on-failure.ts';
import { dashboardRequestOf } from '../../model/run/purpose/purpose.ts';
import { isDashboardRun, isRechecking, needsNoApprover, type Run, type RunWithRequest } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import { all, equal } from '../../ports/table.ts';
import { showUnseenWarning } from '../../reporting/dashboard/migration-warning.ts';
import { recordPlanOnDashboard } from '../../reporting/dashboard/record-plan.ts';
import { publish } from '../../reporting/publish/publish.ts';
import { buildAndStorePlan } from '../../reporting/report/build-plan-document.ts';
import { buildReport, roundStatus } from '../../reporting/report/build-report.ts';
import { maskLines } from '../../reporting/report/mask-lines.ts';
import { planInputs } from '../../reporting/report/plan-inputs.ts';
import { storeRequestReport } from '../../reporting/report/request-report.ts';
import { blockConflictingLines } from '../../reporting/report/resource-conflicts.ts';
import type { Ports } from '../../runtime/ports.ts';
import { recordedRuling } from '../../store/approvals/rule-records.ts';
import {
  announceStalePlans,
  compareReplanned,
  completeStale,
  readStaleRecords,
} from '../../store/approvals/stale-plans.ts';
import { closedWindow, findActiveFreeze } from '../../store/freezes/active-freeze.ts';
import { countManagedResources } from '../../store/ledger/ledger-line.ts';
import { recordPlanDiffs } from '../../store/runs/lines/plan-diffs.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { freedStep, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { lineKey } from '../../table/keys.ts';
import { inBatches, write } from '../../table/write.ts';
import { isoNow, isoTime } from '../../time/timestamps.ts';
import { whyNothingGoesBack } from '../release/nothing-goes-back.ts';
import { ignoreHostErrors } from './host-errors.ts';
import { enterApprovalState, publishApprovalRequest } from './open-request.ts';
import { evaluateRecheck } from './recheck.ts';
import { switchFiles } from './switch-files.ts';

/**
 * Builds the plan document and requests approval (P7). A plan with blocked or failed lines ends the run, unless it has
 * `on_failure: continue`. A plan with no changes goes straight to the approval check.
 */
export async function finishPlanning(ports: Ports, run: Run, planned: readonly RunLine[]): Promise<void> {
  await decryptSecretsAndOutputs(ports, run, planned); // Registers secrets with the redactor before anything is stored.
  const lines = await withScannedDrift(ports, run, blockConflictingLines(await maskLines(ports, planned)));
  const since = staleRequestProblem(run, lines);
  if (since) return closeEarly(ports, run, 'stale', since);
  // Neither other files nor `on_failure: continue` lead past a failed rehearsal.
  const rehearsed = lines.find(({ result }) => result?.problem?.code === rehearsalFailed)?.result?.problem;
  // mutation-point: rehearsal.ends-run
  if (rehearsed) return endFailedPlan(ports, changedRun(run, { progress: { problem: rehearsed } }), lines);
  if (await switchFiles(ports, run, lines)) return;
  if (roundStatus(run, lines) === 'failed') {
    if (!goesOnWithout(run, lines)) return endFailedPlan(ports, run, lines);
    await saveBlockedLines(ports, planned, lines);
  }
  const problem = await whyNothingGoesBack(ports, run, lines);
  if (problem) return endFailedPlan(ports, changedRun(run, { progress: { problem } }), lines);
  const plan = await buildAndStorePlan(ports, run, lines);
  await recordFacts(ports, run, lines, plan);
  const dashboardRequest = dashboardRequestOf(run);
  const dashboardCheck = dashboardRequest && (await compareWithRequested(ports, dashboardRequest, plan.document));
  if (dashboardCheck && 'stale' in dashboardCheck) return closeEarly(ports, run, 'stale', dashboardCheck.stale);
  const unseen = await showUnseenWarning(ports, run, lines);
  if (unseen) return closeEarly(ports, run, 'stale', unseen);
  if (!isRechecking(run)) return requestApproval(ports, run, lines, plan, dashboardCheck?.left);
  const rechecked = await evaluateRecheck(ports, run, lines, plan);
  if (rechecked === undefined) return;
  if ('problem' in rechecked) return closeEarly(ports, run, 'failed', rechecked.problem);
  await requestApproval(ports, rechecked.run, lines, plan);
}

async function requestApproval(
  ports: Ports,
  run: Run,
  lines: readonly RunLine[],
  { document, digest }: { readonly document: PlanDocument; readonly digest: string },
  left?: Problem,
): Promise<void> {
  const corrupt = await recordReplanResult(ports, run, document, digest);
  if (corrupt) return closeEarly(ports, run, 'failed', corrupt);
  await announceStalePlans(ports, run);
  await recordPlanDiffs(ports, digest, lines);
  // mutation-point: request.number
  const q = (run.approval.request?.q ?? 0) + 1;
  // In an unprotected environment the dashboard request authorizes the run. The approval check validates it.
  const needsNoApproval = !wouldWrite(document) || (isDashboardRun(run) && run.settings.protects?.length === 0);
  const expiresAt =
    (needsNoApproval ? dashboardRequestOf(run)?.expiresAt : undefined) ??
    ports.clock.now() + (run.settings.expiresMs ?? 0);
  const asking = { ...run, approval: { ...run.approval, request: { q, digest, expiresAt } } };
  const assessed = wouldWrite(document) ? await assessPlan(ports, run, q, { document, digest }) : undefined;
  const carried = await (needsNoApproval || !assessed
    ? carryNothing(ports, asking)
    : carryDecisions(ports, asking, document, lines, assessed));
  const approval = { ...carried.approval, ...definedFields({ gate: assessed?.findings }) };
  const { request } = approval;
  const requesting = { ...run, approval: { ...run.approval, ...approval } };
  const step = freedStep(run);
  const warningUpdate =
    left === undefined
      ? {}
      : { warnings: [...(run.progress.warnings ?? []).filter(({ code }) => code !== left.code), left] };
  if (needsNoApproval) {
    const consumed = { ...request, decisions: [], fence: 0, round: run.round };
    await saveRunOrRetry(ports, requesting, {
      phase: 'guarding',
      status: 'open',
      approval: { ...approval, consumed },
      progress: { step, ...warningUpdate },
    });
    return queueStep(ports, run);
  }
  const outcome = await evaluateNewRequest(ports, requesting);
  if (outcome?.denial) return endFailedPlan(ports, changedRun(run, { progress: { problem: outcome.denial } }), lines);
  const execution = run.approval.execution ?? `${run.id}-${run.round}`;
  const report = await storeRequestReport(
    ports,
    changedRun(run, { approval: definedFields({ gate: approval.gate }) }),
    request,
    lines,
    carried.shown,
  );
  if (await isDecidedAlready(ports, requesting, outcome)) {
    await saveRunOrRetry(ports, requesting, {
      phase: 'guarding',
      status: 'open',
      approval: { ...approval, execution },
      progress: { step, report, ...warningUpdate },
    });
    return queueStep(ports, run);
  }
  await recordPlanOnDashboard(ports, run, lines);
  const since = isoTime(request.expiresAt);
  const closed = closedWindow(run.settings.windows, ports.clock.now());
  const parked = await saveRunOrRetry(ports, requesting, {
    phase: 'awaiting',
    status: 'awaiting',
    since,
    approval: {
      ...approval,
      execution,
      ...(closed && { freeze: { ...closed, q } }),
      ...(outcome?.approvals && { partial: { q, ...outcome.approvals } }),
    },
    progress: { step, report, ...warningUpdate },
  });
  if (await publishApprovalRequest(ports, parked)) await enterApprovalState(ports, parked);
}

/** Fails the run without requesting approval. Changes approved in earlier rounds are kept and get a receipt. */
async function endFailedPlan(ports: Ports, run: Run, lines: readonly RunLine[]): Promise<void> {
  if (await hasApplied(ports, run))
    return finalizeAs(ports, run, 'failed', definedFields({ problem: run.progress.problem }));
  const stops = await readStaleRecords(ports, run.id);
  const managed = await countManagedResources(ports, run);
  const report = ports.redactor.maskJson({
    ...(await recordedRuling(ports, run)),
    ...buildReport(run, {
      status: 'failed',
      lines,
      inputs: planInputs(ports, lines),
      managed,
      finishedAt: isoNow(ports.clock),
      stops,
    }),
  });
  await publish(ports, run, report);
  await endRun(ports, run, report, await storeReport(ports, report));
}

/** Completes the `plan.stale` records. Returns a problem if the approved plan cannot be read for comparison. */
async function recordReplanResult(
  ports: Pick<Ports, 'objects' | 'table' | 'ids'>,
  run: Run,
  document: PlanDocument,
  digest: string,
): Promise<Problem | undefined> {
  const before = (await readStaleRecords(ports, run.id)).find((stop) => stop.replanned === null)?.approved;
  if (!before) return undefined;
  const approved = await findPlanDocument(ports.objects, before);
  if (!approved.document) return approved.problem;
  await completeStale(ports, run, compareReplanned(approved.document, document, digest));
  return undefined;
}

/** Evaluates a request before it is published, if it can have a verdict already. Undefined if not, or if GitHub is unavailable. */
async function evaluateNewRequest(ports: Ports, run: RunWithRequest): Promise<DecisionOutcome | undefined> {
  if (!run.settings.ruled && !run.approval.carried && !needsNoApprover(run)) return undefined;
  return ignoreHostErrors(ports, run, () => evaluateApprovalRequest(ports, run));
}

/**
 * Whether a new request can go straight to the approval check, so that nobody is asked for what is already decided. This only saves
 * a notification: the check evaluates the request again, and parks the run if it has to wait after all.
 */
async function isDecidedAlready(
  ports: Ports,
  run: RunWithRequest,
  outcome: DecisionOutcome | undefined,
): Promise<boolean> {
  if (outcome?.verdict === 'reject') return true;
  // A dashboard run records its requesters' approvals once the request is open.
  return outcome?.verdict === 'approve' && !isDashboardRun(run) && !(await findActiveFreeze(ports, run));
}

/** Whether a plan with failed lines goes on with the others. */
const goesOnWithout = (run: Run, lines: readonly RunLine[]): boolean =>
  continuesOnFailure(run) && !run.progress.stopping && lines.some(({ result }) => result && !isLeftOut(result));

/** Stores the results of lines that only the controller found to conflict, so that the apply leaves them out too. */
async function saveBlockedLines(
  ports: Pick<Ports, 'table' | 'ids'>,
  planned: readonly RunLine[],
  checked: readonly RunLine[],
): Promise<void> {
  const blocked = checked.filter(({ result }, at) => result?.status !== planned[at]?.result?.status);
  await inBatches(blocked, ({ run, spec, round, phase, result: found }) => {
    const { problem, names } = found ?? {};
    // Without its changes, which may be too many for the item.
    const result = {
      ...emptyResult,
      status: 'blocked',
      ...definedFields({ problem, names }),
      ...kindPartOf(found ?? {}),
    } as const;
    const set = runLineCodec.encode({ result });
    return write(ports, lineKey(run, spec.id), { set }, all(equal('round', round), equal('phase', phase)));
  });
}
