import { detailsOf, lineOfProblem, listedProblems } from '../errors/details.ts';
import { adviceOf, type Problem } from '../errors/error.ts';
import { commandOf } from './command.ts';
import { anyReader, type Reader } from './reader.ts';
import { type Sentence, say, sentencesOf } from './sentences.ts';

const readerOfProblem = (problem: Problem, reader: Reader): Reader => ({
  ...reader,
  line: lineOfProblem(problem) ?? reader.line,
  ...(problem.code === 'NOT_AN_APPROVER' && { isApprover: false }),
});

/** What to do about a problem, as text. */
export const hintOf = (problem: Problem, reader: Reader = anyReader): string =>
  say(readerOfProblem(problem, reader), ...adviceOf(problem));

export const hintSentences = (problem: Problem, reader: Reader): Sentence[] =>
  sentencesOf(adviceOf(problem), readerOfProblem(problem, reader));

/** The message, and then the hint. */
export const problemSentences = (problem: Problem, reader: Reader): string =>
  `${problem.message} ${hintOf(problem, reader)}`.trim();

/** A problem as programs get it: `hint` spells its steps. So do those that it lists. */
export function spellProblem(problem: Problem, reader: Reader): Problem {
  const { next: _next, spelled: _spelled, ...rest } = problem;
  const [problems, { ways }] = [listedProblems(problem), detailsOf(problem, 'DRIFT_CHANGED')];
  const details = {
    ...(ways && { ways: respellWays(ways, readerOfProblem(problem, reader)) }),
    ...(problems && { problems: problems.map((listed) => spellProblem(listed, reader)) }),
  };
  return {
    ...rest,
    ...(adviceOf(problem).length > 0 && { hint: hintOf(problem, reader) }),
    ...((ways ?? problems) && { details: { ...problem.details, ...details } }),
  };
}

const respellWays = (ways: Readonly<Record<string, string>>, reader: Reader): Record<string, string> =>
  Object.fromEntries(Object.entries(driftWays(true, reader)).filter(([name]) => name in ways));

/** The commands that resolve a line's drift, for `details.ways`. */
export const driftWays = (absorbs: boolean, context: Parameters<typeof commandOf>[1]): Record<string, string> => ({
  reconcile: commandOf({ verb: 'reconcile' }, context),
  accept: commandOf({ verb: 'accept' }, context),
  ...(absorbs && { absorb: commandOf({ verb: 'absorb' }, context) }),
});
