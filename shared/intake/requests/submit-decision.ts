import type { InboundEvent } from '../../../events/inbound-event.ts';
import { channelRefusal } from '../../approvals/decisions/channel-rules.ts';
import { alreadyDecided, alreadyWithdrawn, submitDecision } from '../../approvals/decisions/submit-decision.ts';
import { markIfIgnored, whyIgnored } from '../../approvals/evaluate-request.ts';
import { reviewRefusal } from '../../approvals/review-refusal.ts';
import { type Problem, problemOf } from '../../errors/error.ts';
import type { Decision, Person } from '../../model/approval/decision.ts';
import type { Run, RunWithRequest } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { accountOf, isSameChannel, readDecisions } from '../../store/approvals/decision.ts';
import type { PendingApproval } from '../../store/approvals/find-request.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { isTransientProblem } from './transient.ts';

/**
 * Records a decision and wakes the run. If the user has a decision from another channel or principal, that one is validated first, because
 * anyone with table access could have forged a rejection in their name.
 * @returns the user's current decision, which may still not count, or the reason for refusal.
 */
export async function submitChannelDecision(
  ports: Ports,
  run: RunWithRequest,
  { digest, q }: Pick<PendingApproval, 'digest' | 'q'>,
  decision: Pick<Decision, 'verdict' | 'person' | 'eventId' | 'at' | 'reason'>,
): Promise<Decision | Problem> {
  const closed = await reviewRefusal(ports, run, decision);
  if (closed) return closed;
  const refusal = await refusedReplacement(ports, run, { digest, q }, decision);
  if (refusal !== undefined)
    return { code: 'NOT_AN_APPROVER', message: refusal, hint: 'Your earlier decision is unchanged.' };
  const record = () => submitDecision(ports, run, { digest, q }, decision);
  const first = await record();
  const isFromOtherIdentity = !isSameChannel(first.person, decision.person) && first.withdrawn === undefined;
  const current = isFromOtherIdentity && (await markIfIgnored(ports, run, first)) ? await record() : first;
  if (current.withdrawn !== undefined) return problemOf(alreadyWithdrawn(current));
  return current.verdict === decision.verdict ? current : problemOf(alreadyDecided(current, run));
}

/** A person has one decision item, so a decision from a refused channel must not replace one that came another way. */
async function refusedReplacement(
  ports: Ports,
  run: Run,
  request: Pick<PendingApproval, 'digest' | 'q'>,
  { person, verdict }: Pick<Decision, 'person' | 'verdict'>,
): Promise<string | undefined> {
  const earlier = (await readDecisions(ports.table, { ...request, run: run.id })).find(
    (one) => accountOf(one.person) === accountOf(person),
  );
  if (!earlier || isSameChannel(earlier.person, person)) return undefined;
  // Without a readable policy the decision is recorded and evaluated later: a rejection must not wait for GitHub.
  const policy = await loadPolicy(ports, run.repository).catch(() => undefined);
  return policy && channelRefusal(policy, run.settings.protects ?? [run.environment], person, verdict);
}

/**
 * Records the event sender's decision and wakes the run. The evaluation here only gives the user feedback. The approval check is
 * authoritative.
 * @returns the reason if the decision was refused or does not count.
 */
export async function recordGitHubDecision(
  ports: Ports,
  { sender, id, receivedAt }: Pick<InboundEvent, 'sender' | 'id' | 'receivedAt'>,
  run: RunWithRequest,
  request: Pick<PendingApproval, 'digest' | 'q'>,
  verdict: Decision['verdict'],
  via: NonNullable<Person['via']>,
  reason?: string,
): Promise<Problem | undefined> {
  if (sender.type !== 'User') {
    const hint = 'Apps cannot approve or reject plans. Use a personal GitHub account.';
    return { code: 'APPROVER_NOT_A_PERSON', message: `${sender.login} is not a personal GitHub account.`, hint };
  }
  const current = await submitChannelDecision(ports, run, request, {
    verdict,
    person: { name: sender.login, through: 'github', via },
    eventId: id,
    at: receivedAt,
    ...(reason && { reason }),
  });
  if ('code' in current) return current;
  try {
    return await whyIgnored(ports, run, current);
  } catch (error) {
    // The decision is stored. The run evaluates it once GitHub is available.
    if (isTransientProblem(problemOf(error))) return undefined;
    throw error;
  }
}
