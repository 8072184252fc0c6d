import { isDeepStrictEqual } from 'node:util';
import { answerIn } from '../../events/answer-in.ts';
import type { IntakeOf } from '../../events/intake.ts';
import { questionsAbout } from '../approvals/question.ts';
import { maskProblem } from '../engine/line-call.ts';
import { type Problem, problemOf } from '../errors/error.ts';
import type { Repository } from '../ports/code-host.ts';
import { whyIgnored } from '../run/decided.ts';
import { answeredBefore, findQuestion, type OpenQuestion } from '../run/questions.ts';
import type { ControlWorld } from '../run/world.ts';
import { renderRefusedAnswer } from '../surfaces/refused-answer.ts';
import { utc } from '../surfaces/words.ts';
import { answerAs } from './answer-question.ts';
import { passes } from './passes.ts';
import { asWritten } from './written.ts';

type AnswerIntake = IntakeOf<'issue_comment'>;
type Answered = NonNullable<AnswerIntake['comment']['answered']>;

/**
 * Handles `/lockkeeper approve|reject <digest>` for this pull request or its merge commit. A refusal gets a reply if the author has write
 * access or is an approver. Comments from anyone else are ignored.
 */
export async function answerComment(world: ControlWorld, intake: AnswerIntake, answered: Answered, repository: Repository): Promise<void> {
  const problem = await answer(world, intake, answered, repository);
  if (!problem) return;
  const { id, sender, comment } = intake;
  world.log.info('refused a decision comment', { intake: id, code: problem.code });
  const asked = `${answered.verdict} ${answered.digest}`;
  const { marker, body } = renderRefusedAnswer(id, { author: sender.login, asked, problem: maskProblem(world, problem), stack: world.stackName });
  await world.codeHost.surfaces?.upsertComment(repository, comment.pullRequest, marker, body);
}

async function answer(world: ControlWorld, intake: AnswerIntake, { verdict, digest }: Answered, repository: Repository): Promise<Problem | undefined> {
  const written = await asWritten(world, intake, repository, (body) => isDeepStrictEqual(answerIn(body), { verdict, digest }));
  if (!written) return undefined;
  const isKnown = mayPush.has(await world.codeHost.permission(repository, intake.sender.login));
  const found = await questionOf(world, intake, { verdict, digest }, repository);
  if (found === 'answered') return undefined;
  if ('code' in found) return isKnown ? found : ignored(world, intake);
  // The policy may list approvers who have no write access.
  if (!isKnown && (await whyIgnored(world, found.run, decisionOf(intake, verdict)))) return ignored(world, intake);
  const at = Date.parse(written.at);
  const later = await askedLater(world, found, at);
  if (later) return later;
  // Use the comment's time, because GitHub may deliver it after the user has withdrawn the decision.
  const receivedAt = new Date(Math.min(at, Date.parse(intake.receivedAt))).toISOString();
  return answerAs(world, { ...intake, receivedAt }, found.run, found, verdict, 'comment');
}

const mayPush: ReadonlySet<string> = new Set(['write', 'maintain', 'admin']);

const personOf = ({ sender }: AnswerIntake) => ({ name: sender.login, through: 'github', via: 'comment' }) as const;
const decisionOf = (intake: AnswerIntake, verdict: Answered['verdict']) => ({ verdict, person: personOf(intake), at: intake.receivedAt });

function ignored(world: ControlWorld, { id }: AnswerIntake): undefined {
  world.log.info('ignored a decision comment: the author has no write access and is not an approver', { intake: id });
}

/** Returns `answered` if the user already gave the same decision and the run has continued. */
async function questionOf(
  world: ControlWorld,
  intake: AnswerIntake,
  { verdict, digest }: Answered,
  repository: Repository,
): Promise<OpenQuestion | Problem | 'answered'> {
  try {
    const question = await findQuestion(world, repository.id, digest);
    return (await askedElsewhere(world, intake, question, repository)) ?? question;
  } catch (error) {
    const problem = problemOf(error);
    if (passes(problem)) throw error;
    const before = problem.code === 'QUESTION_UNKNOWN' ? await answeredBefore(world, repository.id, digest, { person: personOf(intake) }) : undefined;
    return before?.decision.verdict === verdict ? 'answered' : problem;
  }
}

/**
 * Refuses a comment written before the approval request. The same plan can be requested again after a cancellation or rejection, and a late
 * webhook must not decide the new request. For a repeated plan, comments within the clock skew are refused too.
 */
async function askedLater({ table, timing }: ControlWorld, { run, q, digest }: OpenQuestion, written: number): Promise<Problem | undefined> {
  const asked = await questionsAbout(table, digest);
  const askedAt = Date.parse(asked.find((one) => one.run === run.id && one.q === q)?.askedAt ?? '');
  const [second, isAnew] = [1000, asked.length > 1];
  // GitHub timestamps have one-second precision.
  const from = isAnew ? askedAt + timing.skew : Math.floor(askedAt / second) * second;
  if (written >= from) return undefined;
  const [plan, short] = [digest.slice(0, 12), run.id.slice(0, 12)];
  const message = `The comment was written before run ${short} requested approval of plan ${plan} at ${utc(new Date(askedAt).toISOString())}.`;
  return { code: 'QUESTION_UNKNOWN', message, hint: 'Review the current plan and post the comment again.' };
}

/** Refuses a decision on a different pull request, where readers cannot see the plan. */
async function askedElsewhere(
  world: ControlWorld,
  { comment }: AnswerIntake,
  { run, digest }: OpenQuestion,
  repository: Repository,
): Promise<Problem | undefined> {
  const at = run.pullRequest ?? (await world.codeHost.mergedPullRequest(repository, run.commit));
  if (at === comment.pullRequest) return undefined;
  const where = at === undefined ? `on commit ${run.commit.slice(0, 7)}, which has no pull request` : `on pull request #${at}`;
  return {
    code: 'USAGE',
    message: `Plan ${digest.slice(0, 12)} is waiting for approval ${where}.`,
    hint: 'Approve or reject it there, or use the buttons on its check.',
  };
}
