import { type Decision, type Person, throughDashboard } from '../../model/approval/decision.ts';
import type { RequiredReview } from '../../model/approval/ruling.ts';
import type { EligibleApprovers } from './evaluate-decisions.ts';

/**
 * Refuses the approvals that did not see what a new rule on losses matches. Without such a rule, an approval is carried
 * over from another plan, or given with a checkbox, whatever the request says about its migrations.
 */
export function withoutUninformedApprovals(
  eligible: EligibleApprovers,
  decisions: readonly Decision[],
  reviews: readonly RequiredReview[],
): EligibleApprovers {
  const review = reviews.find(({ isNew }) => isNew);
  if (!review) return eligible;
  const isUninformed = (person: Person): boolean =>
    person.through === throughDashboard || decisions.some((one) => one.person === person && one.from);
  return {
    ...eligible,
    channelRefusal: (person, verdict) =>
      verdict === 'approve' && isUninformed(person)
        ? `It was given without seeing what the new rule "${review.rule}" matches. Approve this plan.`
        : eligible.channelRefusal?.(person, verdict),
  };
}
