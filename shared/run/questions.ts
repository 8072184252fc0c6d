import { type Decision, readDecisions } from '../approvals/decision.ts';
import { questionsWith, readQuestion } from '../approvals/question.ts';
import { LockkeeperError } from '../errors/error.ts';
import type { Run } from './items.ts';
import { latestRuns } from './latest-runs.ts';
import { readRun } from './run-store.ts';
import { becameInRun, whatBecame } from './what-became.ts';
import type { JobWorld } from './world.ts';

/** An open approval request and its run. */
export interface OpenQuestion {
  readonly digest: string;
  readonly q: number;
  /** Epoch ms. */
  readonly expiresAt: number;
  readonly run: Run;
}

type Reads = Pick<JobWorld, 'table'>;

const shortest = 12;

export async function openQuestions(store: Reads, repository: string): Promise<OpenQuestion[]> {
  return (await answerable(store, repository)).filter(({ run }) => run.phase === 'awaiting');
}

/**
 * Lists open requests by digest prefix, re-reading each because the index may lag. A request stays open during the approval check, so a late
 * rejection still counts (P7).
 */
async function answerable({ table }: Reads, repository: string, prefix = ''): Promise<OpenQuestion[]> {
  const listed = await questionsWith(table, repository, prefix);
  const found = await Promise.all(
    listed.map(async (item): Promise<OpenQuestion | undefined> => {
      const run = await readRun(table, item['run'] as string);
      const question = run && (await openOf({ table }, run));
      return question && question.digest === item['digest'] && question.q === item['q'] ? { ...question, run } : undefined;
    }),
  );
  return found.filter((one) => one !== undefined);
}

export async function openOf({ table }: Reads, { id, phase, question: asked }: Run): Promise<Pick<OpenQuestion, 'digest' | 'q' | 'expiresAt'> | undefined> {
  if (!asked || phase === 'done') return undefined;
  const { digest, q } = asked;
  const question = await readQuestion(table, digest, id, q);
  return question?.state === 'open' ? { digest, q, expiresAt: question.expiresAt } : undefined;
}

/** Validates and lowercases a digest prefix. @throws LockkeeperError USAGE. */
export function digestPrefix(wanted: string): string {
  const prefix = wanted.toLowerCase();
  if (/^[0-9a-f]{1,64}$/.test(prefix) && prefix.length >= shortest) return prefix;
  const message = `${JSON.stringify(wanted)} is not a plan digest. Give at least the first ${shortest} of its 64 hexadecimal digits.`;
  throw new LockkeeperError({ code: 'USAGE', message, hint: 'Run `lockkeeper runs` to list pending approvals.' });
}

/** Finds the open approval request with this digest prefix. @throws LockkeeperError USAGE for an invalid or ambiguous prefix; QUESTION_UNKNOWN. */
export async function findQuestion(store: Reads, repository: string, wanted: string): Promise<OpenQuestion> {
  const prefix = digestPrefix(wanted);
  const found = await answerable(store, repository, prefix);
  const [question, another] = found;
  if (question && !another) return question;
  if (!question) throw await unknown(store, repository, prefix);
  const runs = found.map(({ run, digest }) => `${digest.slice(0, prefix.length + 4)} of run ${run.id.slice(0, 12)} (${run.environment}, ${run.scope})`);
  const message = `${found.length} plans waiting for approval begin with ${prefix}: ${runs.join('; ')}.`;
  throw new LockkeeperError({ code: 'USAGE', message, hint: 'Use a longer digest prefix.' });
}

/** Like {@link findPendingApproval}, but also finds the closed request of an unfinished run. */
export async function findAsked(store: Reads, repository: string, wanted: string): Promise<Pick<OpenQuestion, 'digest' | 'q' | 'run'>> {
  try {
    return await findQuestion(store, repository, wanted);
  } catch (error) {
    if (!(error instanceof LockkeeperError) || error.code !== 'QUESTION_UNKNOWN') throw error;
    const runs = await latestRuns(store, repository);
    const asked = runs.find(({ phase, question }) => phase !== 'done' && question?.digest.startsWith(wanted.toLowerCase()));
    if (!asked?.question) throw error;
    return { digest: asked.question.digest, q: asked.question.q, run: asked };
  }
}

/** A user's decision on a closed request. Lets a repeated command report the outcome. */
export interface Answered {
  readonly digest: string;
  readonly q: number;
  readonly run: Run;
  readonly decision: Decision;
}

/** Finds the user's decision on the latest request for this plan. Older runs with the same digest are ignored. */
export async function answeredBefore(
  { table }: Reads,
  repository: string,
  wanted: string,
  { person }: Pick<Decision, 'person'>,
): Promise<Answered | undefined> {
  const prefix = wanted.toLowerCase();
  for (const run of await latestRuns({ table }, repository)) {
    const { digest, q } = run.question ?? { digest: '', q: 0 };
    if (!digest.startsWith(prefix)) {
      if ((await becameInRun({ table }, run, prefix)) !== undefined) return undefined;
      continue;
    }
    const decisions = await readDecisions(table, { digest, run: run.id, q });
    const decision = decisions.find((one) => one.person.name === person.name && one.person.through === person.through);
    return decision && { digest, q, run, decision };
  }
  return undefined;
}

async function unknown(store: Reads, repository: string, prefix: string): Promise<LockkeeperError> {
  const became = await whatBecame(store, repository, prefix);
  if (became) return new LockkeeperError({ code: 'QUESTION_UNKNOWN', ...became });
  const named = (await latestRuns(store, repository)).find(({ id }) => id.startsWith(prefix));
  if (named?.question) {
    const message = `${prefix.slice(0, shortest)} is a run id, not a plan digest. The latest plan of that run is ${named.question.digest.slice(0, shortest)}.`;
    return new LockkeeperError({ code: 'QUESTION_UNKNOWN', message, hint: 'Review the plan, then use its digest.' });
  }
  const open = await openQuestions(store, repository);
  const names = open.map(({ digest, run }) => `${digest.slice(0, shortest)} (${run.environment}, ${run.scope})`).join(', ');
  const message = `No pending approval in this repository matches ${prefix}. ${names === '' ? 'No plans are waiting for approval.' : `Waiting for approval: ${names}.`}`;
  return new LockkeeperError({ code: 'QUESTION_UNKNOWN', message, ...(names === '' ? {} : { hint: 'Use one of these digests.' }) });
}
