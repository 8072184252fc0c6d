import { channelRefusal } from '../approvals/channel-rules.ts';
import { accountOf, type Decision, isSameVoice, readDecisions } from '../approvals/decision.ts';
import { type Problem, problemOf } from '../errors/error.ts';
import { alreadyDecided, answerQuestion, takenBack } from '../run/answer-question.ts';
import { standsForNothing } from '../run/decided.ts';
import type { Run } from '../run/items.ts';
import { loadPolicy } from '../run/load-policy.ts';
import type { OpenQuestion } from '../run/questions.ts';
import type { ControlWorld } from '../run/world.ts';

/**
 * Records a decision and wakes the run. If the user has a decision from another channel or principal, that one is validated first, because
 * anyone with table access could have forged a rejection in their name.
 * @returns the user's current decision, which may still not count, or the reason for refusal.
 */
export async function giveAnswer(
  world: ControlWorld,
  run: Run,
  { digest, q }: Pick<OpenQuestion, 'digest' | 'q'>,
  answer: Pick<Decision, 'verdict' | 'person' | 'told' | 'at'>,
): Promise<Decision | Problem> {
  const refusal = await refusedReplacement(world, run, { digest, q }, answer);
  if (refusal !== undefined) return { code: 'NOT_AN_APPROVER', message: refusal, hint: 'Your earlier decision is unchanged.' };
  const give = () => answerQuestion(world, run, { digest, q }, answer);
  const first = await give();
  const isAnothers = !isSameVoice(first.person, answer.person) && first.withdrawn === undefined;
  const stands = isAnothers && (await standsForNothing(world, run, first)) ? await give() : first;
  if (stands.withdrawn !== undefined) return problemOf(takenBack(stands));
  return stands.verdict === answer.verdict ? stands : problemOf(alreadyDecided(stands, run));
}

/** A person has one decision item, so a decision from a refused channel must not replace one that came another way. */
async function refusedReplacement(
  world: ControlWorld,
  run: Run,
  question: Pick<OpenQuestion, 'digest' | 'q'>,
  { person, verdict }: Pick<Decision, 'person' | 'verdict'>,
): Promise<string | undefined> {
  const earlier = (await readDecisions(world.table, { ...question, run: run.id })).find((one) => accountOf(one.person) === accountOf(person));
  if (!earlier || isSameVoice(earlier.person, person)) return undefined;
  // Without a readable policy the decision is recorded and evaluated later: a rejection must not wait for GitHub.
  const policy = await loadPolicy(world, run.repository).catch(() => undefined);
  return policy && channelRefusal(policy, run.protects ?? [run.environment], person, verdict);
}
