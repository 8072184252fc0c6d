import { authorizeRequester } from '../../approvals/decisions/authorize-requester.ts';
import { evaluateApprovalRequest, lockCountedDecisions } from '../../approvals/evaluate-request.ts';
import type { Problem } from '../../errors/error.ts';
import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import { requestApprovalOutput } from '../../lifecycle/control/task-tokens.ts';
import { approvalExpiredProblem, closeEarly, endAwaitingRun } from '../../lifecycle/finish/close-early.ts';
import { currentWindows } from '../../lifecycle/plan/current-windows.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { HeldLease } from '../../model/ledger/entry.ts';
import { dashboardRequestOf } from '../../model/run/purpose/purpose.ts';
import { isDashboardRun, needsNoApprover, type Run, type RunWithRequest } from '../../model/run/run.ts';
import { type ConsumedApproval, hasBegun, wasApproved } from '../../model/run/run-approval.ts';
import { changedRun } from '../../model/run/run-change.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { readRequesters } from '../../reporting/dashboard/requesters.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { readCurrentDecisions } from '../../store/approvals/carried-decisions.ts';
import { findActiveFreeze, frozenProblem } from '../../store/freezes/active-freeze.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { freedStep, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { isoTime } from '../../time/timestamps.ts';
import { replan } from './replan.ts';

/** Removed when a run goes back to waiting for approval. */
export const approvalProgress = ['approval.consumed', 'approval.recheck', 'progress.cursor'] as const;

/**
 * Validates the decisions once, under the lease. Later expiry does not stop a running apply; only a resume checks expiry again (P7). Returns
 * undefined if the run may not proceed and has ended or returned to waiting for approval.
 */
export async function consumeApproval(
  ports: Ports,
  run: RunWithRequest,
  lease: HeldLease,
  { policy, protects: protectedNow }: { readonly policy: Policy; readonly protects: readonly string[] },
): Promise<ConsumedApproval | undefined> {
  const { request } = run.approval;
  const consumed = run.approval.consumed?.q === request.q ? run.approval.consumed : undefined;
  const protects = [...new Set([...(run.settings.protects ?? []), ...protectedNow])].sort();
  // mutation-point: window.current-policy
  const settings = { protects, ...(await currentWindows(ports, run, policy, protects)) };
  const current = changedRun(run, { settings });
  const now = ports.clock.now();
  // The check can repeat after a recheck or a crash. Nothing is written until the lines start.
  const begun = hasBegun(run);
  if (consumed && !begun && wasApproved(consumed)) {
    // mutation-point: approval.freeze-after-consume
    if (await findActiveFreeze(ports, current)) return returnToAwaiting(ports, run, settings);
  }
  if (consumed && !begun && isDashboardRun(run) && !wasApproved(consumed)) {
    // The environment became protected after the dashboard request, so approval is now required.
    if (protects.length > 0 && (run.settings.protects ?? []).length === 0) return void (await replan(ports, run));
    if (protects.length === 0 && !(await recheckDashboardRequest(ports, current, policy))) return undefined;
  }
  // The environment became protected while the run waited for its window.
  if (!consumed && needsNoApprover(run) && protects.length > 0) return void (await replan(ports, run));
  if (!consumed && run.settings.heldOnly && protectedNow.length > 0) return void (await replan(ports, run));
  // mutation-point: approval.expiry
  const stillValid = consumed && (consumed.round === run.round || !wasApproved(consumed) || consumed.expiresAt > now);
  if (stillValid) return { ...consumed, fence: lease.fence, round: run.round, ...(begun && { begun }) };
  // A consumed approval cannot be withdrawn, but it can expire.
  if (consumed) return end(ports, run, 'expired', consumed.decisions, approvalExpiredProblem(run));
  const { verdict, counted, approvals, denial } = await evaluateApprovalRequest(ports, current, policy);
  if (denial) return end(ports, run, 'failed', [], denial);
  // mutation-point: approval.rejected
  if (verdict === 'reject') return end(ports, run, 'rejected', await lockCountedDecisions(ports, run, counted));
  if (request.expiresAt <= now)
    return end(
      ports,
      run,
      'expired',
      counted,
      verdict && approvalExpiredProblem(run, await findActiveFreeze(ports, current)),
    );
  // mutation-point: approval.approved-and-unfrozen
  if (verdict === undefined || (await findActiveFreeze(ports, current))) return returnToAwaiting(ports, run, settings);
  const head = ports.codeHost.unverified ? ({ head: 'unverified' } as const) : {};
  return {
    ...request,
    decisions: await lockCountedDecisions(ports, run, counted),
    fence: lease.fence,
    round: run.round,
    ...(approvals?.allowedBy && { allowedBy: approvals.allowedBy }),
    ...head,
  };
}

/** Logs a break-glass approval. Call before saving the consumed approval on the run, so a crash cannot skip the alarm. */
export async function logBreakGlass(
  ports: Pick<Ports, 'table' | 'clock' | 'ids' | 'log'>,
  run: Run,
  consumed: ConsumedApproval,
): Promise<void> {
  if (
    consumed.head === undefined ||
    (run.approval.consumed?.q === consumed.q && run.approval.consumed.head !== undefined)
  )
    return;
  // A CloudWatch alarm matches this text.
  ports.log.error('the glass was broken', { run: run.id, environment: run.environment, scope: run.scope });
  await logEvent(ports, run, 'glass broken', { detail: consumed.digest });
}

/**
 * Reads the decisions again after the consumed approval is saved, to catch a rejection that arrived during the check. Later rejecters can see
 * that the run has started. Skipped for rounds that resume after a wait.
 * @returns whether the run was ended.
 */
export async function endIfRejectedMeanwhile(
  ports: Ports,
  run: RunWithRequest,
  consumed: ConsumedApproval | undefined,
  policy: Policy,
): Promise<boolean> {
  const { request } = run.approval;
  if (
    (run.approval.consumed && !wasApproved(run.approval.consumed)) ||
    (consumed?.q === request.q && consumed.round !== run.approval.consumed?.round)
  )
    return false;
  const recordedDecisions = await readCurrentDecisions(ports, run);
  // mutation-point: approval.late-rejection
  if (!recordedDecisions.some(({ verdict }) => verdict === 'reject')) return false;
  const { verdict, counted } = await evaluateApprovalRequest(ports, run, policy);
  if (verdict !== 'reject') return false;
  await end(ports, run, 'rejected', await lockCountedDecisions(ports, run, counted));
  return true;
}

async function end(
  ports: Ports,
  run: RunWithRequest,
  status: 'rejected' | 'expired' | 'failed',
  recordedDecisions: ConsumedApproval['decisions'],
  problem?: Problem,
): Promise<undefined> {
  await endAwaitingRun(ports, run, status, { decisions: recordedDecisions, ...(problem && { problem }) });
  return undefined;
}

/**
 * Parks the run again because an environment is frozen or no valid approval remains (an approver lost access, or another environment became
 * protected). The plan is unchanged, so the same request is reopened and its decisions are validated again later. Saves `settings` so that
 * `processApprovalRequest` reaches the same verdict; otherwise the run would bounce between the two phases.
 */
async function returnToAwaiting(
  ports: BasePorts & Pick<Ports, 'machine'>,
  run: RunWithRequest,
  settings: Pick<RunSettings, 'protects' | 'windows'>,
): Promise<undefined> {
  const since = isoTime(run.approval.request.expiresAt);
  const parked = {
    phase: 'awaiting',
    status: 'awaiting',
    since,
    settings,
    progress: { step: freedStep(run) },
  } as const;
  const awaitingRun = await saveRunOrRetry(ports, run, parked, approvalProgress);
  await releaseAndWake(ports, awaitingRun);
  const { checkTask } = awaitingRun.approval;
  if (checkTask) await ports.machine.succeed(checkTask.token, requestApprovalOutput(ports, awaitingRun));
  await queueStep(ports, awaitingRun);
  return undefined;
}

/**
 * The final check for a dashboard run that needs no approval: the request has not expired, there is no freeze, and a requester is still
 * authorized. Otherwise ends the run and returns false.
 */
async function recheckDashboardRequest(ports: Ports, run: Run, policy: Policy): Promise<boolean> {
  const found = await whyRequestFails(ports, run, policy);
  if (!found) return true;
  await closeEarly(ports, run, found.code === 'EXPIRED' ? 'expired' : 'failed', found);
  return false;
}

async function whyRequestFails(
  ports: Pick<Ports, 'codeHost' | 'mode' | 'table' | 'clock'>,
  run: Run,
  policy: Policy,
): Promise<Problem | undefined> {
  const dashboardRequest = dashboardRequestOf(run);
  if (dashboardRequest && dashboardRequest.expiresAt <= ports.clock.now())
    return {
      code: 'EXPIRED',
      message: 'The dashboard request expired. Nothing was applied.',
      hint: 'Select the checkbox again.',
    };
  const freeze = await findActiveFreeze(ports, run);
  if (freeze) return frozenProblem(freeze);
  if (ports.codeHost.unverified)
    return {
      code: 'TICK_UNVERIFIED',
      message: 'GitHub is unavailable, so the requester’s permissions could not be verified.',
    };
  const place = { repository: run.repository, environment: run.environment, commit: run.commit, protects: [] };
  let why: Problem = { code: 'TICK_UNVERIFIED', message: 'No requester is recorded for this run.' };
  for (const { login } of await readRequesters(ports.table, run)) {
    const refused = await authorizeRequester(ports, policy, place, login);
    // mutation-point: dashboard.reauthorize
    if (!refused) return undefined;
    why = refused;
  }
  return why;
}
