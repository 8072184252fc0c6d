import type { ConsoleAction, ConsoleRequest } from '../../../events/console-request.ts';
import { storedReason } from '../../approvals/decisions/stored-reason.ts';
import { findIgnoreReason } from '../../approvals/evaluate-request.ts';
import { withHoldHint } from '../../approvals/holds/hold-instead.ts';
import type { HeldPlace } from '../../approvals/holds/hold-voters.ts';
import { holdLateRejection } from '../../approvals/holds/unread-rejection.ts';
import { codedError, LockkeeperError } from '../../errors/error.ts';
import type { Decision, Person } from '../../model/approval/decision.ts';
import { hasRequest, type RunWithRequest } from '../../model/run/run.ts';
import { shortDigest } from '../../render/text/approval/approval-text.ts';
import { formatUtc } from '../../render/text/labels.ts';
import type { Ports } from '../../runtime/ports.ts';
import { explainClosedRequestInRun } from '../../store/approvals/closed-request.ts';
import { accountOf, readDecisions } from '../../store/approvals/decision.ts';
import { openRequestOf } from '../../store/approvals/find-request.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { submitChannelDecision } from '../requests/submit-decision.ts';

export interface ConsoleOrigin extends Omit<HeldPlace, 'environment'>, Pick<ConsoleRequest, 'id' | 'receivedAt'> {
  readonly person: Person;
}

type DecisionAction = Extract<ConsoleAction, { digest: string }>;

/**
 * Records a decision on the request that was on the user's screen. One that would not count is refused instead. Safe to repeat.
 * @returns a sentence for the user.
 * @throws LockkeeperError QUESTION_UNKNOWN, NOT_AN_APPROVER, APPROVER_NOT_A_PERSON, ALREADY_DECIDED
 */
export async function decideInConsole(ports: Ports, origin: ConsoleOrigin, action: DecisionAction): Promise<string> {
  const { verb: verdict, q, digest } = action;
  const run = await readRun(ports.table, action.run);
  if (run?.repository.id !== origin.repository.id || !hasRequest(run))
    throw codedError('QUESTION_UNKNOWN', 'This approval request was not found.', 'Reload the page.');
  const reason = verdict === 'reject' && action.reason && storedReason(ports, action.reason).trim();
  const decision = {
    verdict,
    person: origin.person,
    eventId: origin.id,
    at: origin.receivedAt,
    ...(reason && { reason }),
  };
  const recorded = `Your ${verdict === 'approve' ? 'approval' : 'rejection'} of plan ${shortDigest(digest)} was recorded.`;
  const open = await openRequestOf(ports, run);
  if (open?.q !== q || open.digest !== digest) {
    if (await wasRecorded(ports, action, decision)) return recorded;
    return answerClosed(ports, run, action, decision);
  }
  if (open.expiresAt <= ports.clock.now()) {
    await queueStep(ports, run);
    const message = `This approval request expired at ${formatUtc(open.expiresAt)}. The plan will not be applied.`;
    throw codedError('QUESTION_UNKNOWN', message, 'Re-run its check to plan again.');
  }
  const ignored = await findIgnoreReason(ports, origin.policy, run, decision);
  if (ignored) throw codedError(ignored.code, ignored.why, 'Nothing was recorded.');
  const current = await submitChannelDecision(ports, run, open, decision);
  if ('code' in current) throw new LockkeeperError(current);
  return recorded;
}

/** The decision may itself have closed the request, before a crash or a second click. */
async function wasRecorded({ table }: Ports, { digest, run, q }: DecisionAction, decision: Decision): Promise<boolean> {
  return (await readDecisions(table, { digest, run, q })).some(
    ({ person, verdict, ignored }) =>
      accountOf(person) === accountOf(decision.person) && verdict === decision.verdict && ignored === undefined,
  );
}

async function answerClosed(
  ports: Ports,
  run: RunWithRequest,
  { q, digest }: DecisionAction,
  decision: Decision,
): Promise<string> {
  const { request } = run.approval;
  if (request.q === q && request.digest === digest && (await holdLateRejection(ports, run, decision)))
    return `The request had just closed, so your rejection of plan ${shortDigest(digest)} holds ${run.environment} instead.`;
  const message =
    (await explainClosedRequestInRun(ports, run, digest)) ??
    `Plan ${shortDigest(digest)} is no longer waiting for approval.`;
  const problem = { code: 'QUESTION_UNKNOWN', message, hint: 'Nothing was recorded.' } as const;
  throw new LockkeeperError(
    decision.verdict === 'reject' ? await withHoldHint(ports.table, run.repository.id, problem) : problem,
  );
}
