/**
 * An unprotected environment has no approvals, so a run that meets a closed window there borrows the approval flow to
 * wait.
 */

import type { Problem } from '../errors/error.ts';
import type { Decision } from '../model/approval/decision.ts';
import type { Policy } from '../model/config/policy.ts';
import { hasPurpose } from '../model/run/purpose/purpose.ts';
import { followsBranch, type Run } from '../model/run/run.ts';
import { windowsOf } from '../policy/windows.ts';
import type { Ports } from '../runtime/ports.ts';
import { closedWindow } from '../store/freezes/active-freeze.ts';
import { maxUnattendedRequests } from './decisions/apply-ruling.ts';
import { type ApproverPorts, decidedRun, loadEligibleApprovers } from './decisions/eligible-approvers.ts';
import { type DecisionOutcome, evaluateDecisions } from './decisions/evaluate-decisions.ts';

/** Whether a run that needs no approval plans first and waits. Its later rounds go the way of its first. */
export function mustPlanForWindow({ clock }: Pick<Ports, 'clock'>, run: Run, policy: Policy): boolean {
  if (run.settings.gated) return true;
  // mutation-point: window.unprotected
  return run.round === 1 && closedWindow(windowsOf(policy, [run.environment]), clock.now()) !== undefined;
}

/**
 * Whether a removal is Lockkeeper's own, of a closed or abandoned preview. Like a freeze, a window does not delay it.
 */
export const removesPreview = (run: Run): boolean => followsBranch(run) || hasPurpose(run, 'repeat-destroy');

/** Nobody can be asked instead, so the run ends (I11). */
const keptChanging: Problem = {
  code: 'STALE',
  message: `The plan became stale ${maxUnattendedRequests} times after the run had waited for its window.`,
  next: [{ verb: 'retry', to: 'apply the commit again' }],
};

/** A run that only waits counts as approved, unless one of the environment's approvers rejects it. */
export async function evaluateUnprotected(
  ports: ApproverPorts,
  run: Run,
  policy: Policy,
  decisions: readonly Decision[],
): Promise<DecisionOutcome> {
  if ((run.approval.request?.q ?? 0) > maxUnattendedRequests) return { counted: [], ignored: [], denial: keptChanging };
  const approved = { verdict: 'approve', counted: [], ignored: [], approvals: { by: [], required: 0 } } as const;
  const rejections = decisions.filter(({ verdict }) => verdict === 'reject');
  if (rejections.length === 0) return approved;
  const people = rejections.map(({ person }) => person);
  const eligible = await loadEligibleApprovers(ports, policy, { ...decidedRun(run), protects: undefined }, people);
  const outcome = evaluateDecisions(rejections, eligible);
  return outcome.verdict === 'reject' ? outcome : { ...approved, ignored: outcome.ignored };
}
