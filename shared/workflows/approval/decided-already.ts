import type { DecisionOutcome } from '../../approvals/decisions/evaluate-decisions.ts';
import { evaluateApprovalRequest } from '../../approvals/evaluate-request.ts';
import { isDashboardRun, needsNoApprover, type RunWithRequest } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { findActiveFreeze } from '../../store/freezes/active-freeze.ts';
import { ignoreHostErrors } from './host-errors.ts';

/** Evaluates a request before it is published, if it can have a verdict already. Undefined if not, or if GitHub is unavailable. */
export async function evaluateNewRequest(ports: Ports, run: RunWithRequest): Promise<DecisionOutcome | undefined> {
  if (!run.settings.ruled && !run.approval.carried && !needsNoApprover(run)) return undefined;
  return ignoreHostErrors(ports, run, () => evaluateApprovalRequest(ports, run));
}

/**
 * Whether a new request can go straight to the approval check, so that nobody is asked for what is already decided. This only saves
 * a notification: the check evaluates the request again, and parks the run if it has to wait after all.
 */
export async function isDecidedAlready(
  ports: Ports,
  run: RunWithRequest,
  outcome: DecisionOutcome | undefined,
): Promise<boolean> {
  if (outcome?.verdict === 'reject') return true;
  // A dashboard run records its requesters' approvals once the request is open.
  return outcome?.verdict === 'approve' && !isDashboardRun(run) && !(await findActiveFreeze(ports, run));
}
