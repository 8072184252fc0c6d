import { type ApprovalChannel, allowsChannel } from '../../model/config/policy.ts';
import { hotfixCommand } from '../../store/freezes/active-freeze.ts';

/** What an approver must do for a hotfix, through the channels that the policy allows. Undefined if none of them takes one. */
export function howToHotfix(channels: readonly ApprovalChannel[] | undefined, run: string): string | undefined {
  const typed = allowsChannel(channels, 'aws')
    ? `run \`${hotfixCommand(run)}\``
    : allowsChannel(channels, 'comment') && `comment \`/lockkeeper hotfix ${run.slice(0, 12)} why\` on a pull request`;
  const ways = [allowsChannel(channels, 'console') && 'press Hotfix in the console', typed];
  return ways.filter(Boolean).join(' or ') || undefined;
}
