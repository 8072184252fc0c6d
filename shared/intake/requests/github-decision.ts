import type { InboundEvent } from '../../../events/inbound-event.ts';
import { whyIgnored } from '../../approvals/evaluate-request.ts';
import { type Problem, problemOf } from '../../errors/error.ts';
import type { Decision, Person } from '../../model/approval/decision.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { PendingApproval } from '../../store/approvals/find-request.ts';
import { giveAnswer } from './submit-decision.ts';
import { isTransientProblem } from './transient.ts';

/**
 * Records the event sender's decision and wakes the run. The evaluation here only gives the user feedback. The approval check is
 * authoritative.
 * @returns the reason if the decision was refused or does not count.
 */
export async function recordGitHubDecision(
  ports: Ports,
  { sender, id, receivedAt }: Pick<InboundEvent, 'sender' | 'id' | 'receivedAt'>,
  run: Run,
  request: Pick<PendingApproval, 'digest' | 'q'>,
  verdict: Decision['verdict'],
  via: NonNullable<Person['via']>,
): Promise<Problem | undefined> {
  if (sender.type !== 'User')
    return {
      code: 'APPROVER_NOT_A_PERSON',
      message: `${sender.login} is not a personal GitHub account.`,
      hint: 'Apps cannot approve or reject plans. Use a personal GitHub account.',
    };
  const current = await giveAnswer(ports, run, request, { verdict, person: { name: sender.login, through: 'github', via }, told: id, at: receivedAt });
  if ('code' in current) return current;
  try {
    return await whyIgnored(ports, run, current);
  } catch (error) {
    // The decision is stored. The run evaluates it once GitHub is available.
    if (isTransientProblem(problemOf(error))) return undefined;
    throw error;
  }
}
