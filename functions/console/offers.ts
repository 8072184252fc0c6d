/** Which buttons a user gets. This only spares them a refusal: the controller authorizes every action again. */
import { decidedRun, loadEligibleApprovers } from '../../shared/approvals/decisions/eligible-approvers.ts';
import { checkEligibility, type EligibleApprovers } from '../../shared/approvals/decisions/evaluate-decisions.ts';
import { authorizeHold } from '../../shared/approvals/holds/hold-voters.ts';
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

/** Undefined while the policy is invalid. */
async function approversOf(access: Access, run: RunWithRequest): Promise<EligibleApprovers | undefined> {
  const { ports, person, approvers } = access;
  const policy = await access.policy().catch((error: unknown) => {
    if (!hasCode(error, 'POLICY_INVALID')) throw error;
  });
  if (!policy) return undefined;
  const shown = run.settings.ruled && (await findPlan(ports, run.repository.id, run.approval.request.digest)).shown;
  return loadEligibleApprovers(approvers, policy, { ...decidedRun(run), reviews: currentReviews(policy, shown) }, [
    person,
  ]);
}

const hasApproved = async ({ ports, person }: Access, run: RunWithRequest): Promise<boolean> =>
  (await readDecisions(ports.table, requestKeyOf(run))).some(
    (one) => accountOf(one.person) === accountOf(person) && one.verdict === 'approve' && one.ignored === undefined,
  );

/** Why the user cannot approve or reject the run's open request in the console. */
export async function decisionRefusals(access: Access, run: RunWithRequest): Promise<Refusals> {
  const eligible = await approversOf(access, run);
  const refusal = (verdict: Decision['verdict']): Refusals => {
    if (!eligible) return { [verdict]: 'No decision counts until lockkeeper.yaml on the default branch is fixed.' };
    const eligibility = checkEligibility(access.person, verdict, eligible);
    return eligibility.allowed ? {} : { [verdict]: eligibility.why };
  };
  const repeated = (await hasApproved(access, run)) && { approve: 'You have approved this plan.' };
  return { ...refusal('approve'), ...refusal('reject'), ...repeated };
}

/** Whether the user's approval, through any channel, is among those that the request still lacks. */
export async function isAwaited(access: Access, run: RunWithRequest): Promise<boolean> {
  const eligible = await approversOf(access, run);
  if (!eligible || (await hasApproved(access, run))) return false;
  const counts = (as: Partial<EligibleApprovers>): boolean =>
    checkEligibility(access.person, 'approve', { ...eligible, channelRefusal: () => undefined, ...as }).allowed;
  const { partial, request } = run.approval;
  const waitsFor = partial?.q === request.q ? partial.waitsFor : undefined;
  if (!waitsFor) return counts({});
  return waitsFor.some(({ rule }) => {
    const listed = eligible.reviews?.find((one) => one.rule === rule)?.approvers;
    return counts({ reviews: [], ...(listed && { approvers: [listed] }) });
  });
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
