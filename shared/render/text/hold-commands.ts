/** How to set and lift holds, in plain text. Escape it for display. */

import type { Hold } from '../../model/approval/hold.ts';
import type { Policy } from '../../model/config/policy.ts';
import { channelsOf, isProtected, quorumOf } from '../../policy/policy.ts';
import { shellQuote } from '../../text/shell-quote.ts';
import { count } from './labels.ts';

type HeldPlan = Pick<Hold, 'environment' | 'plan' | 'cause'>;

/** Without `--plan`, a vote would also lift the holds of other plans. Without a policy, there may be some. */
function planFlag({ plan, cause }: HeldPlan, policy?: Policy): string {
  const coversAll = (cause.is === 'person' && cause.everyPlan) || policy?.plans.every(({ name }) => name === plan);
  return coversAll ? '' : ` --plan ${shellQuote(plan)}`;
}

export const unholdCommand = (hold: HeldPlan, policy?: Policy): string =>
  `lockkeeper env unhold ${shellQuote(hold.environment)}${planFlag(hold, policy)}`;

export const holdEffectText = (policy: Policy, environment: string): string =>
  isProtected(policy, environment)
    ? 'Nothing is released there without a new approval.'
    : 'The default branch needs a new approval there. Previews of pull requests and other branches are not held.';

/** What approvers must do. Votes need a channel with commands, and `approval_channels` may allow none. */
export function howToLift(policy: Policy, hold: HeldPlan): string {
  const { environment } = hold;
  const channels = channelsOf(policy, [environment]);
  const other =
    (channels?.includes('aws') ?? true)
      ? `run \`${unholdCommand(hold, policy)}\``
      : channels?.includes('comment')
        ? `comment \`/lockkeeper unhold --env ${shellQuote(environment)}${planFlag(hold, policy)}\` on a pull request`
        : channels?.includes('slack') && 'press Lift hold in Slack';
  const ways = [channels?.includes('console') && 'press Lift hold in the console', other].filter(Boolean);
  return ways.join(' or ') || 'approve the next release that changes something';
}

const maxNamedAuthors = 5;

/** For example `2 approvers other than kim`. */
export function votersText(missing: number, authors: readonly string[], more = false): string {
  const others = authors.length - maxNamedAuthors;
  const names = `${authors.slice(0, maxNamedAuthors).join(', ')}${others > 0 ? ` and ${others} more` : ''}`;
  return `${count(missing, more ? 'more approver' : 'approver')}${authors.length > 0 ? ` other than ${names}` : ''}`;
}

/** The authors whose votes the policy does not count. */
export const barredAuthors = (policy: Policy, { environment, authors }: Hold): readonly string[] =>
  quorumOf(policy, [environment]).allowSelf ? [] : authors;

/** Who has voted, and who still must. Votes are counted again with each new one. */
export function liftingText(policy: Policy, one: Hold): string {
  const voters = votersOf(one);
  const missing = Math.max(1, quorumOf(policy, [one.environment]).required - voters.length);
  const needed = `${votersText(missing, barredAuthors(policy, one), voters.length > 0)} must ${howToLift(policy, one)}.`;
  return voters.length > 0 ? `${voters.join(', ')} voted to lift it. ${needed}` : `To lift it, ${needed}`;
}

export const votersOf = ({ votes }: Hold): string[] => [
  ...new Map(votes.map(({ person }) => [person.name.toLowerCase(), person.name])).values(),
];

/** For a hold that came too late for its commit. Undefined for any other. */
export function liveText(policy: Policy, { cause, commit, environment, plan }: Hold): string | undefined {
  if (cause.is !== 'person' || !cause.live || commit === undefined) return undefined;
  const { run } = cause.live;
  const ofPlan = policy.plans.length > 1 ? ` --plan ${shellQuote(plan)}` : '';
  const undo = run === undefined ? '' : `, or run \`lockkeeper run undo ${run.slice(0, 12)} --restore\``;
  return `Commit ${commit.slice(0, 7)} is already live in ${environment}, so the hold stops only later releases and removals. To take it back, merge a revert and approve its release${undo}. In an incident, run \`lockkeeper rollback --env ${shellQuote(environment)}${ofPlan}\`.`;
}

/** For a refusal that a user gets while trying to stop a commit. */
export const holdHint = (environment: string): string =>
  `To keep the commit out of ${environment}, run \`lockkeeper env hold ${shellQuote(environment)} --reason "why"\`.`;
