import { LockkeeperError } from '../../errors/error.ts';
import type { Decision } from '../../model/approval/decision.ts';
import type { Run } from '../../model/run/run.ts';
import { formatUtc } from '../../render/text/labels.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { ApprovalRequest } from '../../store/approvals/approval-request.ts';
import { recordDecision } from '../../store/approvals/decision.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { isoNow } from '../../time/timestamps.ts';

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
