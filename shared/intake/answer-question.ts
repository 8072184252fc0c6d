import type { Intake } from '../../events/intake.ts';
import type { Decision, Person } from '../approvals/decision.ts';
import { type Problem, problemOf } from '../errors/error.ts';
import { whyIgnored } from '../run/decided.ts';
import type { Run } from '../run/items.ts';
import type { OpenQuestion } from '../run/questions.ts';
import type { ControlWorld } from '../run/world.ts';
import { giveAnswer } from './give-answer.ts';
import { passes } from './passes.ts';

/**
 * Records the event sender's decision and wakes the run. The evaluation here only gives the user feedback. The approval check is
 * authoritative.
 * @returns the reason if the decision was refused or does not count.
 */
export async function answerAs(
  world: ControlWorld,
  { sender, id, receivedAt }: Pick<Intake, 'sender' | 'id' | 'receivedAt'>,
  run: Run,
  question: Pick<OpenQuestion, 'digest' | 'q'>,
  verdict: Decision['verdict'],
  via: NonNullable<Person['via']>,
): Promise<Problem | undefined> {
  if (sender.type !== 'User')
    return {
      code: 'APPROVER_NOT_A_PERSON',
      message: `${sender.login} is not a personal GitHub account.`,
      hint: 'Apps cannot approve or reject plans. Use a personal GitHub account.',
    };
  const stands = await giveAnswer(world, run, question, { verdict, person: { name: sender.login, through: 'github', via }, told: id, at: receivedAt });
  if ('code' in stands) return stands;
  try {
    return await whyIgnored(world, run, stands);
  } catch (error) {
    // The decision is stored. The run evaluates it once GitHub is available.
    if (passes(problemOf(error))) return undefined;
    throw error;
  }
}
