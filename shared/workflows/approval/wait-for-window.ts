/**
 * Keeps a run that waits for a release window up to date, alive and punctual. The approval check decides whether it may
 * write.
 */

import type { DecisionOutcome } from '../../approvals/decisions/evaluate-decisions.ts';
import { loadPolicyIfValid } from '../../approvals/evaluate-request.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { currentWindows } from '../../lifecycle/plan/current-windows.ts';
import type { Freeze } from '../../model/approval/freeze.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { RunWithRequest } from '../../model/run/run.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { maxQueueDelaySeconds } from '../../ports/queue.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type ApprovalRequest, moveExpiry } from '../../store/approvals/approval-request.ts';
import { closedWindow, findActiveFreeze } from '../../store/freezes/active-freeze.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { saveRunOrRetry } from '../../store/runs/run-store.ts';
import { secondsUntil } from '../../time/timestamps.ts';

/** However short `expires` is, a run outlives a late sweep. */
const leastLifetimeMs = 3_600_000;

/** The windows of a waiting run under the current policy. Undefined if it has none, or the policy is invalid. */
export async function reloadWindows(ports: Ports, run: RunWithRequest): Promise<RunSettings['windows']> {
  const policy = run.settings.windows && (await loadPolicyIfValid(ports, run));
  return policy && (await currentWindows(ports, run, policy, run.settings.protects ?? [])).windows;
}

export async function saveWindows(
  ports: Ports,
  run: RunWithRequest,
  windows: RunSettings['windows'],
): Promise<RunWithRequest> {
  const isSame = !windows || canonicalJson(windows) === canonicalJson(run.settings.windows);
  return isSame ? run : saveRunOrRetry(ports, run, { settings: { windows, ...withoutExpiry(run.settings) } });
}

/** A preview's expiry was counted from the former opening. The sweep announces the new date. */
function withoutExpiry({ previewState }: RunSettings): Pick<RunSettings, 'previewState'> {
  if (previewState?.state !== 'active') return {};
  const { expiresAt: _former, ...active } = previewState;
  return { previewState: active };
}

/**
 * Restarts an approved request's lifetime at the opening of its window, and wakes the run then. A request that loses
 * its approval gets its original expiry back.
 */
export async function waitForWindow(
  ports: Ports,
  parked: RunWithRequest,
  request: ApprovalRequest,
  evaluation: Pick<DecisionOutcome, 'verdict' | 'approvals'>,
): Promise<RunWithRequest> {
  if (!parked.settings.windows) return parked;
  const closed = closedWindow(parked.settings.windows, ports.clock.now());
  const run = evaluation.verdict === 'approve' && closed ? await wakeAtOpening(ports, parked, closed) : parked;
  const expiresAt = await expiryOf(ports, run, request, evaluation, closed);
  if (expiresAt !== request.expiresAt) await moveExpiry(ports, request, expiresAt);
  if (expiresAt === run.approval.request.expiresAt) return run;
  return saveRunOrRetry(ports, run, { approval: { request: { ...run.approval.request, expiresAt } } });
}

async function expiryOf(
  ports: Ports,
  run: RunWithRequest,
  { expiresAt, originalExpiresAt = expiresAt }: ApprovalRequest,
  { verdict, approvals }: Pick<DecisionOutcome, 'verdict' | 'approvals'>,
  closed: Freeze | undefined,
): Promise<number> {
  // Without `approvals`, GitHub or the policy could not be read, and the request may still be approved.
  // mutation-point: window.unapproved-expires
  if (verdict !== 'approve') return approvals ? originalExpiresAt : expiresAt;
  if (!closed?.window?.opens || expiresAt <= ports.clock.now()) return expiresAt;
  // Otherwise each night would renew an approval that a manual freeze is meant to outlast.
  if (expiresAt !== originalExpiresAt && !(await findActiveFreeze(ports, run))?.window) return expiresAt;
  // mutation-point: window.keeps-approval
  return Math.max(expiresAt, Date.parse(closed.until) + Math.max(run.settings.expiresMs ?? 0, leastLifetimeMs));
}

/** One sweep always falls within the longest delay before the opening. A local run resumes with the next command. */
async function wakeAtOpening(ports: Ports, run: RunWithRequest, { until }: Freeze): Promise<RunWithRequest> {
  const pollAt = Date.parse(until);
  const seconds = secondsUntil(pollAt, ports.clock.now());
  // By this worker's clock, the message for the opening may have come early.
  const isQueued = run.timers.pollAt === pollAt && seconds * 1000 > 2 * ports.timing.skew;
  if (isQueued || seconds > maxQueueDelaySeconds || !modeOf(ports).hasTimers) return run;
  await queueStep(ports, run, Math.max(1, seconds));
  return saveRunOrRetry(ports, run, { timers: { pollAt } });
}
