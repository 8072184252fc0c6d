import { type Decision, type Person, throughDashboard } from '../../model/approval/decision.ts';
import { type ApprovalChannel, allowsChannel, type Policy } from '../../model/config/policy.ts';
import { channelsOf, quorumOf } from '../../policy/policy.ts';
import { hasCallerChosenName, sessionNameRemedy } from '../../policy/read/session-names.ts';
import type { ReviewQuorum } from './evaluate-decisions.ts';

/** The channels a decision may have used. Older GitHub decisions do not record whether they were a comment or a button. */
function possibleChannels({ through, via }: Person): readonly ApprovalChannel[] {
  if (through === 'machine') return [];
  if (through === 'github') return via ? [via] : ['check', 'comment'];
  return [through === throughDashboard ? 'dashboard' : through];
}

/** Why these environments refuse a decision because of how it arrived, whoever made it. Undefined if they accept it. */
export function channelRefusal(
  policy: Policy,
  environments: readonly string[],
  person: Person,
  verdict: Decision['verdict'],
): string | undefined {
  const allowed = channelsOf(policy, environments);
  const refused = possibleChannels(person).find((channel) => !allowsChannel(allowed, channel));
  if (!refused) return verdict === 'approve' ? sessionNameRefusal(policy, environments, person) : undefined;
  if (!allowed)
    return `The console only shows ${environments.join(', ')}. To decide here, list \`console\` with the other channels under \`approval_channels\` in lockkeeper.yaml.`;
  const next =
    allowed.length > 0
      ? `Use: ${allowed.join(', ')}.`
      : 'These environments have no channel in common: change lockkeeper.yaml.';
  return `\`approval_channels\` of ${environments.join(', ')} does not allow the channel ${refused}. ${next}`;
}

/**
 * Why an AWS caller cannot be one of several required approvers. Counting a shared role once would not be enough: one person could
 * approve on GitHub as themselves, and through AWS under a colleague's session name.
 */
export function sessionNameRefusal(
  policy: Policy,
  environments: readonly string[],
  { through, principal = '' }: Person,
): string | undefined {
  const { required } = quorumOf(policy, environments);
  if (through !== 'aws' || required < 2 || !hasCallerChosenName(policy, principal)) return undefined;
  return `${required} different people must approve, but the caller chooses the session name in ${principal}. ${sessionNameRemedy}`;
}

/** Like {@link sessionNameRefusal}, for review rules: a caller could choose the name of a rule's approver, or approve twice. */
export function reviewSessionRefusal(
  policy: Policy,
  reviews: readonly ReviewQuorum[],
  { through, principal = '' }: Person,
): string | undefined {
  const strict = reviews.find(({ required, approvers }) => required > 1 || approvers !== undefined);
  if (!strict || through !== 'aws' || !hasCallerChosenName(policy, principal)) return undefined;
  return `Rule "${strict.rule}" depends on who approves, but the caller chooses the session name in ${principal}. ${sessionNameRemedy}`;
}
