import { codedError, LockkeeperError } from '../../errors/error.ts';
import type { Decision, Person } from '../../model/approval/decision.ts';
import { hasEnded, phaseLabels } from '../../model/phase/phase.ts';
import type { Run } from '../../model/run/run.ts';
import { formatUtc } from '../../render/text/labels.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import type { ApprovalRequest } from '../../store/approvals/approval-request.ts';
import { cancelStep, closedRequestAdvice } from '../../store/approvals/closed-request.ts';
import { recordDecision, type WithdrawalCutoff, withdrawDecision } from '../../store/approvals/decision.ts';
import { findWithdrawableRequest, type PendingApproval } from '../../store/approvals/find-request.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { isoNow, isoTime } from '../../time/timestamps.ts';

/**
 * Stores a user's decision, then wakes the run. Safe to repeat: a user's second decision changes nothing. The approval check validates it
 * later.
 * @param answer has `eventId` and `at` if it came from a recorded event.
 * @returns the user's stored decision.
 */
export async function submitDecision(
  ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids'>,
  run: Run,
  request: Pick<ApprovalRequest, 'digest' | 'q'>,
  answer: Pick<Decision, 'verdict' | 'person' | 'eventId' | 'reason'> & Partial<Pick<Decision, 'at'>>,
): Promise<Decision> {
  // mutation-point: decision.submitted
  const decision: Decision = { at: isoNow(ports.clock), ...answer };
  // mutation-point: decision.stored
  const stored = await recordDecision(ports, { ...request, run: run.id }, decision);
  if (stored === decision)
    await logEvent(ports, run, 'decided', { detail: `${answer.verdict} by ${answer.person.name}` });
  // mutation-point: decision.wake-run
  await queueStep(ports, run);
  return stored;
}

export const verdictPastTense: Readonly<Record<Decision['verdict'], string>> = {
  approve: 'approved',
  reject: 'rejected',
};

export function alreadyDecided({ verdict, at }: Decision, { id }: Run): LockkeeperError {
  return new LockkeeperError({
    code: 'ALREADY_DECIDED',
    message: `You already ${verdictPastTense[verdict]} the plan of run ${id.slice(0, 12)} at ${formatUtc(at)}.`,
  });
}

/** A late redelivery does not restore a withdrawn decision. */
export function alreadyWithdrawn({ verdict, withdrawn = '' }: Decision): LockkeeperError {
  return new LockkeeperError({
    code: 'ALREADY_DECIDED',
    message: `You ${verdictPastTense[verdict]} this plan, but withdrew that decision at ${formatUtc(withdrawn)}.`,
    hint: 'Approve or reject the plan again.',
  });
}

/** The resolution of GitHub timestamps. */
const second = 1000;

/**
 * A withdraw comment may be delivered late and applies only to earlier decisions. Within clock skew, approvals are withdrawn and rejections
 * kept, so nothing unwanted is applied.
 * @param written the comment's time, epoch ms.
 */
export const givenBefore = (written: number, { skew }: { readonly skew: number }): WithdrawalCutoff => ({
  approve: isoTime(written + second + skew),
  reject: isoTime(written - skew),
});

/**
 * Withdraws a user's decision unless it has been consumed (P7), and wakes the run. The user may decide again.
 * @param wanted a digest prefix.
 * @param given only withdraw decisions made before these times.
 * @throws LockkeeperError USAGE, QUESTION_UNKNOWN, TOO_LATE; NOT_FOUND if the user has made no decision.
 */
export async function withdrawDecisionByDigest(
  ports: Pick<BasePorts, 'table' | 'queues' | 'ids' | 'clock'>,
  repository: string,
  wanted: string,
  by: Person,
  given?: WithdrawalCutoff,
): Promise<Run> {
  const request = await findWithdrawableRequest(ports, repository, wanted);
  const now = isoNow(ports.clock);
  // Use the comment's time, so a decision made after it still counts if delivered late.
  const at = given && given.approve < now ? given.approve : now;
  return withdrawFrom(ports, request, by, at, given);
}

/** Like {@link withdrawDecisionByDigest}, for a known approval request. @param at the time of the withdrawal, ISO 8601. */
export async function withdrawFrom(
  ports: Pick<BasePorts, 'table' | 'queues' | 'ids'>,
  { run, digest, q }: Pick<PendingApproval, 'run' | 'digest' | 'q'>,
  by: Person,
  at: string,
  given?: WithdrawalCutoff,
): Promise<Run> {
  const outcome = await withdrawDecision(ports, { digest, q, run: run.id }, by, at, given);
  const [plan, short] = [digest.slice(0, 12), run.id.slice(0, 12)];
  if (outcome === 'none')
    throw codedError('NOT_FOUND', `You have not approved or rejected plan ${plan}.`, 'There is nothing to withdraw.');
  if (outcome === 'later') {
    const message = `Your decision on plan ${plan} is newer than this withdrawal, so it was kept.`;
    throw codedError('TOO_LATE', message, { verb: 'withdraw', digest, to: 'withdraw the newer decision' });
  }
  if (outcome === 'consumed' && run.approval.review) {
    const message = `It is too late to withdraw your decision on plan ${plan}: its release has used it.`;
    throw codedError('TOO_LATE', message, { verb: 'list-runs', to: 'find the release' });
  }
  if (outcome === 'consumed') {
    const message = `It is too late to withdraw your decision on plan ${plan}: run ${short} is ${run.outcome ?? phaseLabels[run.phase]}.`;
    throw codedError('TOO_LATE', message, ...(hasEnded(run) ? closedRequestAdvice(run) : [cancelStep(run.id)]));
  }
  await queueStep(ports, run);
  return run;
}
