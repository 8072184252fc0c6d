/** Applies defaults to an environment's block of the policy file. */

import { definedFields } from '../json/defined-fields.ts';
import type {
  AfterPolicy,
  CommandsPolicy,
  DriftPolicy,
  EnvironmentPolicy,
  PreviewsPolicy,
  Rule,
  StacksPolicy,
} from '../model/config/policy.ts';
import { cloudAccessOf } from './schema/clouds.ts';
import { conftestOf } from './schema/conftest.ts';
import { defaultScanInterval } from './schema/drift.ts';
import { defaultExpires } from './schema/environment.ts';
import { durationMs } from './schema/fields.ts';
import type { PolicyContent } from './schema/file.ts';
import { kubernetesOf } from './schema/kubernetes.ts';
import { privateHostOf } from './schema/private-hosts.ts';
import { defaultTimeLimit } from './schema/stacks.ts';
import { waitForOf } from './schema/wait-for.ts';
import { releaseWindowOf } from './schema/window-text.ts';

type EnvironmentContent = NonNullable<PolicyContent['environments']>[string];
type ApproverContent = NonNullable<EnvironmentContent['approvers']>[number];

export function environmentOf(settings: EnvironmentContent): EnvironmentPolicy {
  const { approvers, secrets, credentials, providers, recheck, slack, lease_ttl, stacks } = settings;
  const deployments = settings.github_deployments;
  return {
    protected: settings.protected ?? false,
    ...(approvers && splitApprovers(approvers)),
    ...(settings.approval_channels && { approvalChannels: [...new Set(settings.approval_channels)] }),
    required: settings.required ?? 1,
    ...(settings.rules?.length ? { rules: settings.rules.map(ruleOf) } : {}),
    ...(settings.conftest && { conftest: conftestOf(settings.conftest) }),
    allowSelf: settings.allow_self ?? false,
    ...(settings.allow_self === false && { forbidsSelf: true }),
    ...(settings.approve_on_pull_request && { approveOnPullRequest: true }),
    ...(settings.solo_rollback && { soloRollback: true }),
    ...(settings.rollback_may && { rollbackMay: settings.rollback_may }),
    ...(deployments && { githubDeployments: deployments === true ? {} : deployments }),
    ...(recheck !== undefined && { recheck }),
    ciOnly: settings.ci_only ?? false,
    expiresMs: durationMs(settings.expires ?? defaultExpires),
    ...(settings.windows && { windows: settings.windows.map(releaseWindowOf) }),
    ...(settings.after && { after: afterOf(settings.after) }),
    ...(settings.wait_for?.length ? { waitFor: waitForOf(settings.wait_for, settings.wait_for_timeout) } : {}),
    ...(secrets && { secrets }),
    ...(credentials && { credentials }),
    readCredentials: settings.read_credentials ?? {},
    ...(settings.read_secrets && { readSecrets: settings.read_secrets }),
    ...(providers && { providers: providers as NonNullable<EnvironmentPolicy['providers']> }),
    httpHosts: settings.http_hosts ?? [],
    ...(settings.private_hosts && { privateHosts: settings.private_hosts.map(privateHostOf) }),
    ...(slack && { slack: { channel: slack.channel, ...(slack.mention !== undefined && { mention: slack.mention }) } }),
    ...(lease_ttl !== undefined && { leaseTtlMs: durationMs(lease_ttl) }),
    ...(settings.previews && { previews: previewsOf(settings.previews) }),
    drift: driftOf(settings.drift),
    planOnPullRequest: Boolean(settings.plan_on_pull_request),
    ...(settings.plan_on_pull_request === 'ci' && { plansInCi: true }),
    ...(stacks && { stacks: stacksOf(stacks) }),
    ...(settings.aws && { aws: { plan: settings.aws.plan_role, apply: settings.aws.apply_role } }),
    ...(settings.commands && { commands: commandsOf(settings.commands) }),
  };
}

export function commandsOf(settings: NonNullable<EnvironmentContent['commands']>): CommandsPolicy {
  const { time_limit = defaultTimeLimit, failure_output: failureOutput, ...rest } = settings;
  return { ...definedFields({ ...rest, failureOutput }), timeLimitMs: durationMs(time_limit) };
}

function stacksOf(settings: NonNullable<EnvironmentContent['stacks']>): StacksPolicy {
  const {
    plan_role: planRole,
    apply_role: applyRole,
    share_builds: shareBuilds,
    image,
    size,
    env = {},
    secrets = {},
    time_limit = defaultTimeLimit,
  } = settings;
  return {
    ...definedFields({ planRole, applyRole, clouds: cloudAccessOf(settings), shareBuilds, image, size }),
    ...(settings.kubernetes && { kubernetes: kubernetesOf(settings.kubernetes) }),
    env,
    secrets,
    timeLimitMs: durationMs(time_limit),
  };
}

/** A list with only teams yields an empty `approvers`, which disables the fallback to repository maintainers. */
function splitApprovers(approvers: readonly ApproverContent[]): Pick<EnvironmentPolicy, 'approvers' | 'teams'> {
  const people = approvers.flatMap((one) => ('github' in one ? [one] : []));
  const teams = approvers.flatMap((one) => ('team' in one ? [one.team] : []));
  return {
    approvers: people.map(({ github, aws, aws_name_enforced, slack }) => ({
      github,
      ...(aws !== undefined && { aws }),
      ...(aws_name_enforced && { awsNameEnforced: true }),
      ...(slack !== undefined && { slack }),
    })),
    ...(teams.length > 0 && { teams }),
  };
}

function ruleOf(content: NonNullable<EnvironmentContent['rules']>[number]): Rule {
  const { name, required, approvers, including } = content;
  const match = Object.fromEntries(Object.entries(content.match).map(([key, value]) => [key, [value].flat()]));
  const reviewers = approvers && splitApprovers(approvers);
  return { name, match, verdict: content.then, ...reviewers, ...definedFields({ required, including }) };
}

function afterOf({ environment, soak, verify = [] }: NonNullable<EnvironmentContent['after']>): AfterPolicy {
  return { environment, soakMs: soak === undefined ? 0 : durationMs(soak), verify };
}

function previewsOf({ label, drafts, idle, max }: NonNullable<EnvironmentContent['previews']>): PreviewsPolicy {
  return definedFields({ label, drafts, idleMs: idle === undefined ? undefined : durationMs(idle), max });
}

function driftOf(settings: EnvironmentContent['drift'] = {}): DriftPolicy {
  const { enabled = false, notify = true, schedule = defaultScanInterval, lines, show } = settings;
  const ignore = (settings.ignore ?? []).map(({ reason, ...of }) => ({ ...definedFields(of), reason }));
  const showsWorkloads = settings.show_workloads ?? show?.length !== 0;
  return {
    enabled,
    scheduleMs: durationMs(schedule),
    ...(lines && { lines }),
    notify,
    ...definedFields({ notifyAfterFailures: settings.notify_after_failures }),
    ignore,
    ...(show && { show }),
    ...(!showsWorkloads && { hidesWorkloads: true }),
  };
}
