import { createHash } from 'node:crypto';
import type { Item, Table } from '../ports/table.ts';
import { absent, all, any, below, equal, lacks, present } from '../table/condition.ts';
import { planPartition, questionKey } from '../table/keys.ts';
import { type Writer, write } from '../table/write.ts';

/** A request to approve one plan digest for one run. `q` numbers the run's requests; each decision belongs to exactly one. */
export interface Question {
  readonly run: string;
  readonly q: number;
  readonly digest: string;
  readonly state: 'open' | 'closed';
  readonly askedAt: string;
  /** Epoch ms. */
  readonly expiresAt: number;
  /** The Step Functions task token and when its state was entered (ISO 8601). Never show the token to users. */
  readonly token?: string;
  readonly entered?: string;
  /** Object key of the masked report shown to approvers. Absent in requests from older versions. */
  readonly report?: string;
}

/** A request id short enough for a check button. A second request for the same plan gets a different tag. */
export const questionTag = ({ run, q }: Pick<Question, 'run' | 'q'>): string => createHash('sha256').update(`${run}#${q}`).digest('base64url').slice(0, 6);

export interface Asked {
  readonly repository: string;
  readonly environment: string;
  readonly scope: string;
}

/** Creates the request if absent and indexes it by repository and digest. The digest must already be in the run item (P2). */
export async function openQuestion(writer: Writer, question: Omit<Question, 'state'>, asked: Asked): Promise<void> {
  const listed = { repo: asked.repository, order: orderOf(question) };
  const put = { ...question, ...listed, format: 1, state: 'open', environment: asked.environment, scope: asked.scope };
  await write(writer, questionKey(question.digest, question.run, question.q), { put }, absent);
}

export async function readQuestion(table: Table, digest: string, run: string, q: number): Promise<Question | undefined> {
  const item = await table.get(questionKey(digest, run, q));
  return item as Question | undefined;
}

/** All approval requests for a digest, oldest first. */
export async function questionsAbout(table: Table, digest: string): Promise<Question[]> {
  const items = (await table.query(planPartition(digest), 'QUESTION#')) as unknown as Question[];
  return [...items].sort((a, b) => (a.askedAt < b.askedAt ? -1 : 1));
}

/** Stores a task token unless a newer one is stored: retries issue new tokens and messages can arrive out of order (P7). Returns the current request. */
export async function storeToken(writer: Writer, question: Question, token: string, entered: string): Promise<Question | undefined> {
  const key = questionKey(question.digest, question.run, question.q);
  const older = any(lacks('entered'), below('entered', entered));
  // mutation-point: request.token-order
  await write(writer, key, { set: { token, entered } }, all(present, older));
  return readQuestion(writer.table, question.digest, question.run, question.q);
}

/** Closes the request when its run starts applying or ends, so that its approvals cannot be reused. */
export async function closeQuestion(writer: Writer, question: Pick<Question, 'digest' | 'run' | 'q'>): Promise<void> {
  await write(
    writer,
    questionKey(question.digest, question.run, question.q),
    { set: { state: 'closed' }, remove: ['repo', 'order'] },
    all(present, equal('state', 'open')),
  );
}

/** Reopens a closed request whose run did not proceed. */
export async function reopenQuestion(
  writer: Writer,
  question: Pick<Question, 'digest' | 'run' | 'q'>,
  { repository }: Pick<Asked, 'repository'>,
): Promise<void> {
  const listed = { repo: repository, order: orderOf(question) };
  await write(writer, questionKey(question.digest, question.run, question.q), { set: { state: 'open', ...listed } }, all(present, equal('state', 'closed')));
}

const orderOf = ({ digest, run, q }: Pick<Question, 'digest' | 'run' | 'q'>): string => `question#${digest}#${run}#${q}`;

/** Finds open requests by digest prefix. The index can lag, so read the item before acting on it. */
export async function questionsWith(table: Table, repository: string, digestPrefix: string): Promise<Item[]> {
  return table.list({ index: 'repo', partition: repository, prefix: `question#${digestPrefix}` });
}
