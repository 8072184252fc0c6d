import { type Decision, decide } from '../approvals/decision.ts';
import type { Question } from '../approvals/question.ts';
import { LockkeeperError } from '../errors/error.ts';
import { utc } from '../surfaces/words.ts';
import type { Run } from './items.ts';
import { queueStep } from './phase.ts';
import { logEvent } from './run-log.ts';
import type { JobWorld } from './world.ts';

/**
 * Stores a user's decision, then wakes the run. Safe to repeat: a user's second decision changes nothing. The approval check validates it
 * later.
 * @param answer has `told` and `at` if it came from a recorded event.
 * @returns the user's stored decision.
 */
export async function answerQuestion(
  world: JobWorld,
  run: Run,
  question: Pick<Question, 'digest' | 'q'>,
  answer: Pick<Decision, 'verdict' | 'person' | 'told'> & Partial<Pick<Decision, 'at'>>,
): Promise<Decision> {
  // mutation-point: decision.submitted
  const decision: Decision = { at: new Date(world.clock.now()).toISOString(), ...answer };
  // mutation-point: decision.stored
  const stands = await decide(world, { ...question, run: run.id }, decision);
  if (stands === decision) await logEvent(world, run, 'decided', { detail: `${answer.verdict} by ${answer.person.name}` });
  // mutation-point: decision.wake-run
  await queueStep(world, run);
  return stands;
}

export const saidVerdict: Readonly<Record<Decision['verdict'], string>> = { approve: 'approved', reject: 'rejected' };

export function alreadyDecided({ verdict, at }: Decision, { id }: Run): LockkeeperError {
  return new LockkeeperError({
    code: 'ALREADY_DECIDED',
    message: `You already ${saidVerdict[verdict]} the plan of run ${id.slice(0, 12)} at ${utc(at)}.`,
  });
}

/** A late redelivery does not restore a withdrawn decision. */
export function takenBack({ verdict, withdrawn = '' }: Decision): LockkeeperError {
  return new LockkeeperError({
    code: 'ALREADY_DECIDED',
    message: `You ${saidVerdict[verdict]} this plan, but withdrew that decision at ${utc(withdrawn)}.`,
    hint: 'Approve or reject the plan again.',
  });
}
