import type { Decision } from '../../model/approval/decision.ts';
import type { EligibleApprovers } from './evaluate-decisions.ts';

/**
 * Judges carried approvals by who had written what when they were given (SEC-364). The plan has not changed since, so
 * merging it, or merging something else, makes nobody its author. Nor does a later commit clear somebody who was its
 * author.
 */
export function withCarriedApprovals(eligible: EligibleApprovers, decisions: readonly Decision[]): EligibleApprovers {
  const carried = decisions.filter(({ verdict, from }) => verdict === 'approve' && from !== undefined);
  if (carried.length === 0) return eligible;
  const namesOf = (as: 'author' | 'reviewer'): string[] =>
    carried.flatMap(({ from, person }) => (from?.as === as ? [person.name.toLowerCase()] : []));
  const [authors, reviewers] = [namesOf('author'), namesOf('reviewer')];
  const others = (logins: readonly string[]): string[] =>
    logins.filter((one) => !reviewers.includes(one.toLowerCase()));
  return {
    ...eligible,
    // mutation-point: once.authors
    own: [...others(eligible.own), ...authors],
    earlierAuthors: (eligible.earlierAuthors ?? []).map(others),
    channelRefusal: (person, verdict) =>
      !eligible.carries && carried.some((one) => one.person === person)
        ? 'It was given on another plan, and `approve_on_pull_request` is off now. Approve this plan.'
        : eligible.channelRefusal?.(person, verdict),
  };
}
