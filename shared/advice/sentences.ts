/** Words advice for its reader. Commands are in backticks, and the rest is plain text that the channel still has to escape. */

import { type Advice, type AdviceParts, adviceFrom, type Step } from '../errors/advice.ts';
import { detailsOf, lineOfProblem, listedProblems } from '../errors/details.ts';
import { adviceOf, type Problem } from '../errors/error.ts';
import { type VerbRow, verbs } from '../errors/verbs.ts';
import { modeTraits } from '../model/run/mode.ts';
import { capitalize } from '../text/quoted.ts';
import { commandOf, scopeOf } from './command.ts';
import type { Comment } from './comment.ts';
import { type ButtonPlace, type Offer, offersFor } from './offers.ts';
import { anyReader, type Reader } from './reader.ts';

export interface Sentence {
  readonly text: string;
  /** Set if it ends with a command, which a terminal can then put on a row of its own. */
  readonly split?: { readonly lead: string; readonly command: string };
}

export const say = (reader: Reader, ...parts: AdviceParts): string =>
  sentencesOf(adviceFrom(...parts), reader)
    .map(({ text }) => text)
    .join(' ');

export const sentencesOf = (advice: Advice, reader: Reader): Sentence[] =>
  advice.flatMap((part) => (typeof part === 'string' ? [{ text: part }] : stepSentences(part, reader)));

function stepSentences(step: Step, reader: Reader): Sentence[] {
  const offers = offersFor(step, reader);
  const [best] = offers;
  if (!best) return [];
  const { to = lossOf(step), when, first, how, note } = step;
  if (best.as === 'unavailable') return [{ text: `It is not possible to ${to ?? 'do that'}, because ${best.why}.` }];
  const opening = when ?? (to && `to ${to}`);
  const lead = `${opening ? `${opening}, ` : ''}${first ? `${first}, then ` : ''}${actor(step, reader)}`;
  const ending = `${how ? ` ${how}` : ''}${when && to ? ` to ${to}` : ''}`;
  const phrases = offers.map((offer) => phraseOf(offer, reader)).join(', or ');
  const endsWithCommand = best.as === 'command' && offers.length === 1 && !best.where && ending === '';
  return [
    {
      text: capitalize(`${lead}${phrases}${ending}.`),
      ...(endsWithCommand && { split: { lead: capitalize(`${lead}run:`), command: best.command } }),
    },
    ...(best.as === 'command' && best.why ? [{ text: best.why }] : []),
    ...(note ? [{ text: note }] : []),
  ];
}

function lossOf(step: Step): string | undefined {
  const recreates = step.verb === 'apply' && step.flags?.recreate !== undefined;
  const { loses }: VerbRow = verbs[step.verb];
  return recreates ? 'delete those lines’ resources and create them again' : loses;
}

/** Empty if the reader can do it. */
function actor(step: Step, reader: Reader): string {
  if (reader.isApprover || reader.buttonFor?.(step, reader) || !needsApprover(step, reader)) return '';
  return reader.isApprover === false ? 'ask an approver to ' : 'an approver can ';
}

function needsApprover(step: Step, reader: Reader): boolean {
  const { by }: VerbRow = verbs[step.verb];
  const { mode, channel, environment, isProtected = false } = reader;
  const { verifiesPeople } = modeTraits[mode];
  if (by === 'approver') return verifiesPeople || channel === 'job';
  return by !== undefined && verifiesPeople && isProtected && scopeOf(step, reader).environment === environment;
}

const buttonPlaces: Readonly<Record<ButtonPlace, string>> = {
  check: 'on the check',
  slack: 'in Slack',
  console: 'in the console',
};

/** The action alone, in the imperative and in lower case. */
export function phraseOf(offer: Offer, reader: Reader): string {
  switch (offer.as) {
    case 'command':
      return `run \`${offer.command}\`${offer.where ? ` ${offer.where}` : ''}`;
    case 'comment':
      return `comment \`${offer.comment}\`${commentPlace(offer.on, reader)}`;
    case 'form':
      return `paste \`${offer.command}\` into ${offer.form}`;
    case 'button':
      return `press ${offer.label}${offer.place ? ` ${buttonPlaces[offer.place]}` : ''}`;
    case 'checkbox':
      return offer.again ? 'select the dashboard checkbox again' : 'select its checkbox in the dashboard issue';
    case 'repeat':
      return 'repeat the command';
    case 'unavailable':
      return offer.why;
  }
}

function commentPlace(on: Comment['on'], { channel, pullRequest }: Reader): string {
  if (channel === 'comment') return '';
  if (on === 'merged') return ' on a merged pull request';
  if (on === 'request') return ' on the pull request that shows the request';
  const number = on === 'any' ? pullRequest : on;
  return number === undefined ? ' on any pull request' : ` on pull request ${number}`;
}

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
