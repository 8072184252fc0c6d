/** Finds approvals that can never be given, or never be used. */

import type { ApprovalChannel, EnvironmentPolicy, Policy } from '../../model/config/policy.ts';
import { listed } from '../../text/quoted.ts';
import { everyApprover } from '../every-approver.ts';
import { environmentPolicy, hasDashboard, isProtected } from '../policy.ts';
import { soakIn } from '../promotion.ts';
import type { GuardWarning } from './guard-warning.ts';

type Approvers = Pick<EnvironmentPolicy, 'approvers' | 'teams'>;

export function approvalWarnings(policy: Policy, environment: string): GuardWarning[] {
  if (!isProtected(policy, environment)) return [];
  return [...quorumWarnings(policy, environment), ...expiryWarnings(policy, environment)];
}

function quorumWarnings(policy: Policy, environment: string): GuardWarning[] {
  const settings = environmentPolicy(policy, environment);
  const { required, rules = [], approvalChannels } = settings;
  const through = approvalChannels ? ` through ${listed(approvalChannels, 'or')}` : '';
  const hint = approvalChannels
    ? 'Add approvers or a channel. `aws` and `slack` need each approver’s id, `slack` a Slack channel, and `dashboard` the dashboard.'
    : 'Add approvers, or lower `required`.';
  const tooFew = (who: string, path: GuardWarning['path'], needed: number, among: Approvers): GuardWarning[] => {
    const able = mostApprovals(policy, settings, among);
    const message = `${who} needs ${needed} ${needed === 1 ? 'approval' : 'approvals'}, but ${able === 0 ? 'nobody' : `only ${able}`} can approve${through}.`;
    return able < needed ? [{ path, message, hint }] : [];
  };
  const reviews = rules.filter(({ verdict }) => verdict === 'review');
  const ofEnvironment = tooFew(environment, ['approval_channels'], required, settings);
  if (ofEnvironment.length > 0) return ofEnvironment;
  return reviews.flatMap((rule) =>
    tooFew(
      `review rule "${rule.name}" of ${environment}`,
      ['rules', rules.indexOf(rule), 'required'],
      rule.required ?? 1,
      rule.approvers ? rule : settings,
    ),
  );
}

/** Infinite if it depends on who is in a team or maintains the repository. */
function mostApprovals(policy: Policy, settings: EnvironmentPolicy, { approvers, teams }: Approvers): number {
  const isUsable = (channel: ApprovalChannel): boolean =>
    (channel !== 'slack' || settings.slack !== undefined) && (channel !== 'dashboard' || hasDashboard(policy));
  const channels = settings.approvalChannels?.filter(isUsable) ?? ['check'];
  const named = approvers && !teams ? new Set(approvers.map(({ github }) => github.toLowerCase())) : undefined;
  if (channels.some((channel) => channel !== 'aws' && channel !== 'slack'))
    return named?.size ?? Number.POSITIVE_INFINITY;
  const identified = everyApprover(policy)
    .filter(({ aws, slack }) => (aws && channels.includes('aws')) || (slack && channels.includes('slack')))
    .map(({ github }) => github.toLowerCase());
  return new Set(identified.filter((login) => named?.has(login) ?? true)).size;
}

/** An approval on a pull request lasts from before the merge, and the commit then soaks in each earlier environment. */
function expiryWarnings(policy: Policy, environment: string): GuardWarning[] {
  const { approveOnPullRequest, expiresMs } = environmentPolicy(policy, environment);
  const soakMs = soakBefore(policy, environment);
  if (!approveOnPullRequest || soakMs < expiresMs) return [];
  const hours = (ms: number): string => (ms % 3_600_000 === 0 ? `${ms / 3_600_000}h` : `${ms / 60_000}m`);
  return [
    {
      path: ['approve_on_pull_request'],
      message: `an approval on a pull request never reaches ${environment}: it expires after ${hours(expiresMs)}, and the commit first soaks for ${hours(soakMs)}.`,
      hint: 'Raise `expires` well above the soak, or shorten the soak.',
    },
  ];
}

function soakBefore(policy: Policy, environment: string): number {
  const upstream = environmentPolicy(policy, environment).after?.environment;
  return upstream === undefined ? 0 : (soakIn(policy, upstream)?.soakMs ?? 0) + soakBefore(policy, upstream);
}
