import { codedError } from '../../errors/error.ts';
import type { Person } from '../../model/approval/decision.ts';
import { hasEnded, phaseLabels } from '../../model/phase/phase.ts';
import type { Run } from '../../model/run/run.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { cancelStep, closedRequestAdvice } from '../../store/approvals/closed-request.ts';
import { type WithdrawalCutoff, withdrawDecision } from '../../store/approvals/decision.ts';
import { findWithdrawableRequest, type PendingApproval } from '../../store/approvals/find-request.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { isoNow, isoTime } from '../../time/timestamps.ts';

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
