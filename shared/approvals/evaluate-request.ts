import { isPermanent } from '../errors/details.ts';
import { type Problem, problemOf, RetryLater, withAdvice } from '../errors/error.ts';
import type { Decision } from '../model/approval/decision.ts';
import { findingsOf } from '../model/approval/gate-findings.ts';
import type { RequiredReview } from '../model/approval/ruling.ts';
import type { Policy } from '../model/config/policy.ts';
import { runsUncommitted } from '../model/run/lines/run-line.ts';
import { modeOf } from '../model/run/mode.ts';
import { hasPurpose, isRemoval } from '../model/run/purpose/purpose.ts';
import { traitsOf } from '../model/run/purpose/purpose-traits.ts';
import { needsNoApprover, type Run, type RunWithRequest, requestKeyOf } from '../model/run/run.ts';
import { heldFromOthers } from '../model/run/status/possible-approvers.ts';
import { isProtected, policyOf } from '../policy/policy.ts';
import { isPlainRollback, soloQuorum } from '../policy/solo-rollback.ts';
import type { Ports } from '../runtime/ports.ts';
import { consumeOrigins, readCurrentDecisions } from '../store/approvals/carried-decisions.ts';
import { consumeDecisions, markDecisionIgnored } from '../store/approvals/decision.ts';
import { loadPolicy, policyIfValid } from '../store/repositories/load-policy.ts';
import { logEvent } from '../store/runs/run-log.ts';
import { readRunLines } from '../store/runs/run-store.ts';
import { denialOf, withAllowRules } from './decisions/apply-ruling.ts';
import { decidedRun, loadEligibleApprovers } from './decisions/eligible-approvers.ts';
import { type DecisionOutcome, type EligibleApprovers, evaluateDecisions } from './decisions/evaluate-decisions.ts';
import { reportedApprovers, vouchedBy } from './decisions/reported-approvers.ts';
import { withoutUninformedApprovals } from './decisions/uninformed-approvals.ts';
import { bindingHolds, holdsOfRun } from './gate/holds-of-run.ts';
import { judgePlan, matchedReviews } from './judge-plan.ts';
import { evaluateUnprotected } from './window-gate.ts';

/** A denied removal has no commit to revert. */
const keepHint = 'To remove it, first edit the rule on the default branch.';

const restartAdvice = (run: Run): string =>
  `Ask another approver. If the only other one wrote the commit, have them start the ${traitsOf(run).word} again. If there is none, release a revert instead.`;

/**
 * Evaluates the run's plan against the rules, and its decisions against the currently eligible approvers. Logs each ignored decision once.
 * @param policy the default branch's policy, if already loaded.
 */
export async function evaluateApprovalRequest(
  ports: Ports,
  run: RunWithRequest,
  policy?: Policy,
): Promise<DecisionOutcome> {
  const request = requestKeyOf(run);
  const recordedDecisions = await readCurrentDecisions(ports, run);
  const decisions = ports.codeHost.unverified ? breakGlassDecisions(recordedDecisions) : recordedDecisions;
  const people = decisions.map(({ person }) => person);
  // Local decisions do not depend on policy.
  const isByCi = vouchedBy(ports, people) === 'ci';
  const mayTurnSolo = isPlainRollback(run) && run.approval.barred !== undefined;
  const needsPolicy =
    run.settings.ruled ||
    run.settings.heldOnly ||
    mayTurnSolo ||
    isByCi ||
    people.some(({ through }) => through !== 'machine');
  const isAwaitedLocally = !modeOf(ports).hasTimers && (decisions.length > 0 || run.approval.partial?.required === 0);
  const load = isAwaitedLocally ? loadPolicyOrProblem : loadPolicyIfValid;
  const known = policy ?? (needsPolicy ? await load(ports, run) : policyOf());
  if (known && 'code' in known) return { counted: [], ignored: [], denial: known };
  if (known === undefined) return { counted: [], ignored: [] };
  if (needsNoApprover(run) || (await isLifted(ports, run, known)))
    return evaluateUnprotected(ports, run, known, decisions);
  const ruling = await judgePlan(ports, run, known, request.digest);
  const denial = denialOf(ruling);
  if (denial) return { counted: [], ignored: [], denial: isRemoval(run.kind) ? withAdvice(denial, keepHint) : denial };
  const solo = mayTurnSolo && soloQuorum(known, run.settings.protects ?? []) && ({ isSolo: true } as const);
  // mutation-point: decision.none-yet
  if (decisions.length === 0 && !ruling)
    return {
      counted: [],
      ignored: [],
      approvals: { by: [], required: solo ? 1 : (run.settings.required ?? 1), ...solo },
    };
  const eligible = await approversOfRequest(ports, run, known, decisions, ruling?.reviews);
  const outcome = evaluateDecisions(decisions, eligible);
  const evaluation = solo && outcome.approvals ? { ...outcome, approvals: { ...outcome.approvals, ...solo } } : outcome;
  // During a GitHub outage eligibility is unknown, so no decision is marked as ignored.
  for (const { decision, code, why } of ports.codeHost.unverified ? [] : evaluation.ignored) {
    const masked = ports.redactor.mask(why);
    if (!(await markDecisionIgnored(ports, request, decision, masked))) continue;
    ports.log.warn('decision ignored', {
      run: run.id,
      person: ports.redactor.mask(decision.person.name),
      code,
      why: masked,
    });
    await logEvent(ports, run, 'decision ignored', {
      detail: `${ports.redactor.mask(decision.person.name)}: ${masked}`,
    });
  }
  // The rules speak of a commit, and nobody has reviewed these files.
  const mayAllow = modeOf(ports).readsCheckout && ruling?.verdict === 'allow';
  if (mayAllow && (await readRunLines(ports.table, run.id)).some(runsUncommitted)) return evaluation;
  return withAllowRules(ports, run, ruling, evaluation);
}

/** Who counts on the run's request, by the way that Lockkeeper runs. */
export async function approversOfRequest(
  ports: Ports,
  run: Run,
  policy: Policy,
  decisions: readonly Decision[],
  reviews?: readonly RequiredReview[],
): Promise<EligibleApprovers> {
  const people = decisions.map(({ person }) => person);
  const voucher = vouchedBy(ports, people);
  // Locally nobody is verified, so a review rule asks for the local user's approval like any other plan.
  const target = { ...decidedRun(run), reviews: voucher === 'nobody' ? [] : reviews };
  const carried = withCarriedApprovals(await loadEligibleApprovers(ports, policy, target, people), decisions);
  const known = withoutUninformedApprovals(carried, decisions, reviews ?? []);
  const eligible = {
    github: () => known,
    ci: () => reportedApprovers(known, policy, run, people),
    nobody: () => ({ ...known, required: (modeOf(ports).countsApprovals && run.settings.required) || 1 }),
  }[voucher]();
  const held = findingsOf(run.approval)?.heldAuthors ?? [];
  if (run.approval.barredAuthors) return { ...eligible, earlierAuthors: heldFromOthers(held, eligible.own) };
  const advice = hasPurpose(run, 'undo', 'rollback') && { ownAdvice: restartAdvice(run) };
  return { ...eligible, ...advice, earlierAuthors: [...(eligible.earlierAuthors ?? []), ...held] };
}

/** The run asks only because its unprotected environment was held, and that hold is gone. */
const isLifted = async ({ table }: Ports, run: Run, policy: Policy): Promise<boolean> =>
  run.settings.heldOnly === true &&
  !isProtected(policy, run.environment) &&
  bindingHolds(run, await holdsOfRun(table, run)).length === 0;

/** During a GitHub outage only AWS principals can be verified. An unverifiable rejection may prove valid later, so it blocks all approvals. */
function breakGlassDecisions(recordedDecisions: readonly Decision[]): Decision[] {
  const blocked = recordedDecisions.some(
    ({ verdict, person, ignored }) => verdict === 'reject' && person.through !== 'aws' && ignored === undefined,
  );
  return recordedDecisions.filter(
    ({ verdict, person }) => person.through === 'aws' && !(blocked && verdict === 'approve'),
  );
}

/** Explains to a user why their decision does not count, or returns undefined if it does. Stores nothing. */
export async function whyIgnored(ports: Ports, run: Run, decision: Decision): Promise<Problem | undefined> {
  const policy = await loadPolicyIfValid(ports, run);
  if (!policy)
    return {
      code: 'POLICY_INVALID',
      message: 'Your decision was recorded, but no decision counts until the policy file is fixed.',
    };
  const first = await findIgnoreReason(ports, policy, run, decision);
  return first && { code: first.code, message: `Your decision was recorded but does not count. ${first.why}` };
}

/** Why the decision would not count. Stores nothing. */
export async function findIgnoreReason(
  ports: Ports,
  policy: Policy,
  run: Run,
  decision: Decision,
): Promise<DecisionOutcome['ignored'][number] | undefined> {
  const { request } = run.approval;
  const reviews = request && (await matchedReviews(ports, run, policy, request.digest));
  return evaluateDecisions([decision], await approversOfRequest(ports, run, policy, [decision], reviews)).ignored[0];
}

/** Marks an ineligible decision as ignored, so a valid one can replace it. Returns whether it is ignored. */
export async function markIfIgnored(ports: Ports, run: RunWithRequest, decision: Decision): Promise<boolean> {
  const policy = await loadPolicyIfValid(ports, run);
  const found = policy && (await findIgnoreReason(ports, policy, run, decision));
  if (found) await markDecisionIgnored(ports, requestKeyOf(run), decision, ports.redactor.mask(found.why));
  return found !== undefined;
}

/** A local command waits for the verdict, and nothing repairs its checkout meanwhile. */
async function loadPolicyOrProblem(ports: Pick<Ports, 'codeHost' | 'timing'>, run: Run): Promise<Policy | Problem> {
  try {
    return await loadPolicy(ports, run.repository);
  } catch (error) {
    const problem = problemOf(error);
    if (problem.code !== 'POLICY_INVALID' && !isPermanent(problem)) throw error;
    return problem;
  }
}

/** An invalid policy names no approvers, so the request stays open until the policy is fixed. */
export async function loadPolicyIfValid(
  ports: Pick<Ports, 'codeHost' | 'log' | 'timing'>,
  run: Run,
): Promise<Policy | undefined> {
  const policy = await policyIfValid(ports, run.repository);
  if (!policy)
    ports.log.warn('decisions cannot be evaluated because the policy is invalid', {
      run: run.id,
      code: 'POLICY_INVALID',
    });
  return policy;
}

/**
 * Locks decisions against withdrawal just before the run acts on them (P7).
 * @throws RetryLater if one changed since it was read.
 */
export async function lockCountedDecisions(
  ports: Pick<Ports, 'table' | 'ids'>,
  run: RunWithRequest,
  counted: readonly Decision[],
): Promise<readonly Decision[]> {
  const attempt = run.progress.step?.attempt ?? 0;
  if ((await consumeOrigins(ports, counted)) && (await consumeDecisions(ports, requestKeyOf(run), counted, attempt)))
    return counted;
  throw new RetryLater(`a decision on run ${run.id} was withdrawn during the approval check`, 0);
}

/**
 * Judges carried approvals by who had written what when they were given (SEC-364). The plan has not changed since, so
 * merging it, or merging something else, makes nobody its author. Nor does a later commit clear somebody who was its
 * author.
 */
function withCarriedApprovals(eligible: EligibleApprovers, decisions: readonly Decision[]): EligibleApprovers {
  const carried = decisions.filter(({ verdict, from }) => verdict === 'approve' && from !== undefined);
  if (carried.length === 0) return eligible;
  const namesOf = (as: 'author' | 'reviewer'): string[] =>
    carried.flatMap(({ from, person }) => (from?.as === as ? [person.name.toLowerCase()] : []));
  const [authors, reviewers] = [namesOf('author'), namesOf('reviewer')];
  const others = (logins: readonly string[]): string[] =>
    logins.filter((login) => !reviewers.includes(login.toLowerCase()));
  return {
    ...eligible,
    // mutation-point: once.authors
    own: [...others(eligible.own), ...authors],
    earlierAuthors: (eligible.earlierAuthors ?? []).map(others),
    channelRefusal: (person, verdict) =>
      !eligible.carries && carried.some((decision) => decision.person === person)
        ? 'It was given on another plan, and `approve_on_pull_request` is off now. Approve this plan.'
        : eligible.channelRefusal?.(person, verdict),
  };
}
