import { assessPlan } from '../../approvals/assess-plan.ts';
import { carryDecisions, carryNothing } from '../../approvals/carry-decisions.ts';
import { compareWithRequested, staleRequestProblem } from '../../approvals/compare-requested.ts';
import { withScannedDrift } from '../../approvals/scanned-drift.ts';
import { decryptSecretsAndOutputs } from '../../engine/values/run-secrets.ts';
import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { closeEarly, finalizeAs, hasApplied } from '../../lifecycle/finish/close-early.ts';
import { endRun } from '../../lifecycle/finish/end-run.ts';
import { recordFacts } from '../../lifecycle/rules/gather-facts.ts';
import { findPlanDocument, type PlanDocument, wouldWrite } from '../../model/approval/plan-document.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { dashboardRequestOf } from '../../model/run/purpose/purpose.ts';
import { isDashboardRun, isRechecking, type Run } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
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
import { closedWindow } from '../../store/freezes/closed-window.ts';
import { countManagedResources } from '../../store/ledger/managed.ts';
import { recordPlanDiffs } from '../../store/runs/lines/plan-diffs.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { storeReport } from '../../store/runs/reports.ts';
import { freedStep, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { isoNow, isoTime } from '../../time/timestamps.ts';
import { evaluateNewRequest, isDecidedAlready } from './decided-already.ts';
import { whyNothingGoesBack } from './empty-rollback.ts';
import { enterApprovalState, publishApprovalRequest } from './open-request.ts';
import { goesOnWithout, saveBlockedLines } from './plannable-lines.ts';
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
  if (since) return closeEarly(ports, run, 'stale', since.message, since);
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
  if (dashboardCheck && 'stale' in dashboardCheck)
    return closeEarly(ports, run, 'stale', dashboardCheck.stale.message, dashboardCheck.stale);
  const unseen = await showUnseenWarning(ports, run, lines);
  if (unseen) return closeEarly(ports, run, 'stale', unseen.message, unseen);
  if (!isRechecking(run)) return requestApproval(ports, run, lines, plan, dashboardCheck?.left);
  const rechecked = await evaluateRecheck(ports, run, lines, plan);
  if (rechecked === undefined) return;
  if ('problem' in rechecked) return closeEarly(ports, run, 'failed', rechecked.problem.message, rechecked.problem);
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
  if (corrupt) return closeEarly(ports, run, 'failed', corrupt.message, corrupt);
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
