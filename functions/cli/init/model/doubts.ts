/** What `init` saw and could not settle. A terminal asks about it. Otherwise it is left out, with a comment and a warning. */

import { plain } from '../../../../shared/render/text/escape.ts';
import type { Input } from '../../model/input.ts';
import type { Prompt } from '../../output/prompt.ts';
import { oneLine } from './line-text.ts';

export type AnswerName = 'database' | 'databaseVariable' | 'appHost' | 'visibility' | 'addMigrations' | 'production';

/** What the repository's files cannot tell `init`. */
export interface Answers extends Pick<Input<never, AnswerName>, AnswerName> {
  /** The answers that no flag gives, by their subject. */
  readonly settled?: ReadonlyMap<string, string>;
}

export interface Doubt {
  /** Sentences on what the files show, and what was left out. */
  readonly saw: string;
  /** Sentences on how to add it. */
  readonly remedy: string;
  /** The line to add, in flow style. */
  readonly line?: string;
  /** Absent if no answer would let `init` add it. */
  readonly query?: Query;
}

interface Query {
  readonly text: string;
  /** The possible answers, or a test of a name and the words that ask for a valid one. */
  readonly accepts: readonly string[] | { test(typed: string): boolean; readonly retry: string };
  answer(answers: Answers, typed: string): Answers;
}

/** An `answer` that records what was typed. */
export const settles =
  (subject: string): Query['answer'] =>
  (answers, typed) => ({ ...answers, settled: new Map(answers.settled).set(subject, typed) });

export const yesOrNo = (text: string, subject: string): Query => ({
  text,
  accepts: ['yes', 'no'],
  answer: settles(subject),
});

/** Asks until no new question comes up, because one answer can settle or raise another doubt. */
export async function settle(
  start: Answers,
  find: (answers: Answers) => readonly Doubt[] | Promise<readonly Doubt[]>,
  prompt: Prompt | undefined,
): Promise<Answers> {
  if (!prompt) return start;
  const asked = new Set<string>();
  let answers = start;
  for (let before: Answers | undefined; before !== answers;) {
    before = answers;
    for (const { query } of await find(answers)) {
      if (!query || asked.has(query.text)) continue;
      asked.add(query.text);
      const typed = await ask(query, prompt);
      if (typed !== undefined) answers = query.answer(answers, typed);
    }
  }
  return answers;
}

/** Undefined if the user skips it. */
async function ask({ text, accepts }: Query, prompt: Prompt): Promise<string | undefined> {
  const choices = 'test' in accepts ? '' : ` (${accepts.join(', ')})`;
  let words = plain(text, text.length);
  for (;;) {
    const typed = await prompt(`${words}${choices} [skip] `);
    if (typed === '' || typed === 'skip') return undefined;
    if ('test' in accepts) {
      if (accepts.test(typed)) return typed;
      words = accepts.retry;
      continue;
    }
    const [choice, other] = accepts.filter((name) => name.startsWith(typed.toLowerCase()));
    if (choice !== undefined && other === undefined) return choice;
    words = 'Type one of these.';
  }
}

export const doubtText = ({ saw, remedy }: Doubt): string => oneLine(`${saw} ${remedy}`.trim());

export const doubtsHeading = 'Left out when this file was generated:';

/** The comment that ends a new plan. Empty without doubts. */
export function doubtComment(doubts: readonly Doubt[]): string {
  const rows = doubts.flatMap(({ saw, remedy, line }) => [
    `- ${saw}`,
    ...(remedy ? [`  ${remedy}`] : []),
    ...(line ? [`    - ${line}`] : []),
  ]);
  if (rows.length === 0) return '';
  return `\n${[doubtsHeading, ...rows].map((row) => `# ${oneLine(row)}\n`).join('')}`;
}

/** Names the first few, since every package of a large workspace can be evidence. */
export const listOf = (evidence: readonly string[]): string =>
  [...evidence.slice(0, 4), ...(evidence.length > 4 ? [`and ${evidence.length - 4} more`] : [])].join(', ');
