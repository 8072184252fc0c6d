/** Which buttons a user gets. This only spares them a refusal: the controller authorizes every action again. */
import { decidedRun, loadEligibleApprovers } from '../../shared/approvals/eligible-approvers.ts';
import { checkEligibility } from '../../shared/approvals/evaluate-decisions.ts';
import { authorizeHold } from '../../shared/approvals/hold-voters.ts';
import { hasCode, problemOf } from '../../shared/errors/error.ts';
import { gatesAhead } from '../../shared/intake/requests/record-hotfix.ts';
import type { Decision } from '../../shared/model/approval/decision.ts';
import { isAwaitingApproval } from '../../shared/model/phase/phase.ts';
import { isHeldBack } from '../../shared/model/promotion/promotion.ts';
import { type Run, type RunWithRequest, requestKeyOf } from '../../shared/model/run/run.ts';
import { findTakeover } from '../../shared/reporting/status/taken-over.ts';
import { accountOf, readDecisions } from '../../shared/store/approvals/decision.ts';
import { findPlan } from '../../shared/store/approvals/find-plan.ts';
import { findActiveFreeze } from '../../shared/store/freezes/active-freeze.ts';
import { currentReviews } from './output-access.ts';
import type { Access } from './viewer.ts';

type Refusals = Partial<Record<Decision['verdict'], string>>;

/** Why the user cannot approve or reject the run's open request. */
export async function decisionRefusals(
  access: Access,
  run: RunWithRequest,
  where: 'console' | 'any channel' = 'console',
): Promise<Refusals> {
  const { ports, person, approvers } = access;
  const policy = await access.policy().catch((error: unknown) => {
    if (!hasCode(error, 'POLICY_INVALID')) throw error;
  });
  if (!policy) {
    const why = 'No decision counts until lockkeeper.yaml on the default branch is fixed.';
    return { approve: why, reject: why };
  }
  const shown = run.settings.ruled && (await findPlan(ports, run.repository.id, run.approval.request.digest)).shown;
  const target = { ...decidedRun(run), reviews: currentReviews(policy, shown) };
  const known = await loadEligibleApprovers(approvers, policy, target, [person]);
  const eligible = where === 'console' ? known : { ...known, channelRefusal: () => undefined };
  const refusal = (verdict: Decision['verdict']): Refusals => {
    const eligibility = checkEligibility(person, verdict, eligible);
    return eligibility.allowed ? {} : { [verdict]: eligibility.why };
  };
  const hasApproved = (await readDecisions(ports.table, requestKeyOf(run))).some(
    (one) => accountOf(one.person) === accountOf(person) && one.verdict === 'approve' && one.ignored === undefined,
  );
  return {
    ...refusal('approve'),
    ...refusal('reject'),
    ...(hasApproved && { approve: 'You have approved this plan.' }),
  };
}

/** Why the user cannot hold the environment or roll it back. */
export async function holdRefusal(access: Access, environment: string): Promise<string | undefined> {
  const { approvers, repository, person } = access;
  try {
    await authorizeHold(approvers, { repository, policy: await access.policy(), environment }, person);
    return undefined;
  } catch (error) {
    if (!hasCode(error, 'NOT_AN_APPROVER') && !hasCode(error, 'POLICY_INVALID')) throw error;
    return problemOf(error).message;
  }
}

const gateNames = { order: 'the promotion order', window: 'the release window' } as const;

/** What a hotfix would skip. Undefined unless one of those stops the run now, and the user is an approver who may use the console. */
export async function hotfixOffer(access: Access, run: Run): Promise<string | undefined> {
  const isStopped = isHeldBack(run) || (isAwaitingApproval(run) && (await findActiveFreeze(access.ports, run))?.window);
  if (
    !isStopped ||
    (await findTakeover(access.ports.table, run)) ||
    (await holdRefusal(access, run.environment)) !== undefined
  )
    return undefined;
  return (
    gatesAhead(await access.policy(), run)
      .map((gate) => gateNames[gate])
      .join(' and ') || undefined
  );
}
