/** Policy defaults and queries. */

import { codedError } from '../errors/error.ts';
import { maxBytes } from '../input/limits.ts';
import { definedFields } from '../json/defined-fields.ts';
import {
  type ApprovalChannel,
  type Approver,
  allowsChannel,
  type DashboardPolicy,
  type EnvironmentPolicy,
  type PlanEvents,
  type Policy,
  type SlackTarget,
} from '../model/config/policy.ts';
import type { PullRequest } from '../ports/code-host.ts';
import { didYouMean, nearest } from '../text/nearest.ts';
import { listed, quoted } from '../text/quoted.ts';
import type { FileKind } from '../yaml/file-kind.ts';
import { environmentOf } from './environment-defaults.ts';
import { everyApprover } from './every-approver.ts';
import { defaultLabel, defaultTitle, type PolicyContent } from './schema/file.ts';
import { notifyEntryOf } from './schema/notify.ts';
import { matchesPrincipal } from './schema/principal.ts';

/** These environments exist without being declared. */
export const defaultEnvironments: readonly string[] = ['preview', 'production'];
export const alwaysProtected = 'production';

/** The default environments plus those declared in the policy. */
export const environmentsIn = (policy: Policy): readonly string[] => [
  ...new Set([...defaultEnvironments, ...Object.keys(policy.environments)]),
];

const defaultPlan: NonNullable<PolicyContent['plans']>[number] = { name: 'main', path: 'release.plan.yaml' };
const defaultEnvironment: EnvironmentPolicy = environmentOf({});

/** Applies defaults to a validated policy file. Without an argument, returns the default policy. */
export function policyOf(content: PolicyContent = { version: 1 }): Policy {
  const written = content.environments ?? {};
  const chain = chainTo('production', written);
  const blocks = content.events?.push ? written : withChainBlocks(chain, written, defaultEnvironments);
  const defaultEvents = eventsOf(content.events, { pullRequest: ['preview'], push: chain });
  const installation = content.installation ?? content.stack;
  return {
    ...(installation !== undefined && { installation }),
    ...(installation === undefined && content.state && { stateStore: content.state.store }),
    plans: (content.plans ?? [defaultPlan]).map((plan) => ({
      name: plan.name,
      path: plan.path,
      ...(plan.paths && { paths: plan.paths }),
      events: eventsOf(plan.events, defaultEvents),
    })),
    ...(content.checks !== undefined && { checks: content.checks }),
    ...(content.exclude_bots !== undefined && { excludeBots: content.exclude_bots }),
    dashboard: dashboardOf(content.dashboard),
    ...(content.notify?.length ? { notify: content.notify.map(notifyEntryOf) } : {}),
    environments: Object.fromEntries(Object.entries(blocks).map(([name, block]) => [name, environmentOf(block)])),
  };
}

function eventsOf(settings: PolicyContent['events'], fallback: PlanEvents): PlanEvents {
  return { pullRequest: settings?.pull_request ?? fallback.pullRequest, push: settings?.push ?? fallback.push };
}

function dashboardOf(settings: PolicyContent['dashboard'] = {}): DashboardPolicy {
  const { enabled, label = defaultLabel, title = defaultTitle } = settings;
  const pictures = settings.pictures?.replace(/\/$/, '');
  return { ...definedFields({ enabled }), label, title, ...definedFields({ pictures }) };
}

/** Defaults to true if any environment has drift scans enabled. */
export const hasDashboard = ({ dashboard, environments }: Policy): boolean =>
  dashboard.enabled ?? Object.values(environments).some(({ drift }) => drift.enabled);

/** Returns an environment's settings, or the defaults. `Object.hasOwn` handles names such as `constructor`. */
export const environmentPolicy = (policy: Policy, environment: string): EnvironmentPolicy =>
  (Object.hasOwn(policy.environments, environment) ? policy.environments[environment] : undefined) ??
  defaultEnvironment;

/** Whether changes to the environment require approval. */
export const isProtected = (policy: Policy, environment: string): boolean =>
  environment === alwaysProtected || environmentPolicy(policy, environment).protected;

/** Undefined means that anyone who currently has `maintain` or `admin` on the repository may approve. */
export const approversOf = (policy: Policy, environment: string): readonly Approver[] | undefined =>
  environmentPolicy(policy, environment).approvers;

/**
 * For display: the logins and teams (`team acme/releases`) that may approve in all these environments, without resolving team membership.
 * Undefined if none lists approvers.
 */
export function approversOfAll(policy: Policy, environments: readonly string[]): readonly string[] | undefined {
  const lists = environments.flatMap((environment) => {
    const people = approversOf(policy, environment)?.map(({ github }) => github);
    const teams = teamsOf(policy, environment).map((team) => `team ${team}`);
    return people ? [{ names: [...people, ...teams], teams: teams.length > 0 }] : [];
  });
  const named = [...new Map(lists.flatMap(({ names }) => names.map((name) => [name.toLowerCase(), name]))).values()];
  const isEligible = (name: string) =>
    lists.every(
      ({ names, teams }) =>
        teams || name.startsWith('team ') || names.some((one) => one.toLowerCase() === name.toLowerCase()),
    );
  return lists.length === 0 ? undefined : named.filter(isEligible);
}

/** For display: the strictest `required` and `allow_self` among these environments. */
export const quorumOf = (
  policy: Policy,
  environments: readonly string[],
): { readonly required: number; readonly allowSelf: boolean } => ({
  required: Math.max(1, ...environments.map((environment) => environmentPolicy(policy, environment).required)),
  allowSelf: environments.every((environment) => environmentPolicy(policy, environment).allowSelf),
});

/** Whether the policy says nothing about who approves, so that in CI the host alone decides. */
export function isLeftToHost(policy: Policy, environment: string): boolean {
  const { required, approvers, forbidsSelf, approvalChannels } = environmentPolicy(policy, environment);
  return required <= 1 && approvers === undefined && !forbidsSelf && approvalChannels === undefined;
}

/** The approval channels that all of these environments allow. Undefined if none of them sets a limit. */
export function channelsOf(policy: Policy, environments: readonly string[]): readonly ApprovalChannel[] | undefined {
  const limits = environments.map((environment) => environmentPolicy(policy, environment).approvalChannels);
  return limits
    .find((limit) => limit !== undefined)
    ?.filter((channel) => limits.every((limit) => allowsChannel(limit, channel)));
}

/** Teams whose active members may approve or reject. */
export const teamsOf = (policy: Policy, environment: string): readonly string[] =>
  environmentPolicy(policy, environment).teams ?? [];

/** Whether live state is checked again after approval. `recheck` defaults to the value of `ci_only`. One environment that requires it is enough. */
export const requiresRecheck = (policy: Policy, environments: readonly string[]): boolean =>
  environments.some((environment) => {
    const { recheck, ciOnly } = environmentPolicy(policy, environment);
    return recheck ?? ciOnly;
  });

/** Lifetime of an approval request, in milliseconds. */
export const expiresOf = (policy: Policy, environment: string): number =>
  environmentPolicy(policy, environment).expiresMs;

/** Maps a caller's ARN, as `sts:GetCallerIdentity` reports it, to a GitHub login. The mapping applies to all environments and does not authorize the user. */
export function loginForPrincipal(policy: Policy, caller: string): string | undefined {
  const approvers = everyApprover(policy);
  return approvers.find(({ aws }) => aws !== undefined && matchesPrincipal(aws, caller))?.github;
}

/** Maps a Slack member id to a GitHub login. The mapping applies to all environments and does not authorize the user. */
export function loginForSlackMember(policy: Policy, member: string): string | undefined {
  const approvers = everyApprover(policy);
  return approvers.find(({ slack }) => slack === member)?.github;
}

/** A run has one Slack card, so the first environment with Slack settings determines the channel. */
export const slackOf = (policy: Policy, environments: readonly string[]): SlackTarget | undefined =>
  environments.map((environment) => environmentPolicy(policy, environment).slack).find((place) => place !== undefined);

type PolicyEvent =
  | { readonly kind: 'pull_request' }
  | { readonly kind: 'push'; readonly branch: string; readonly defaultBranch: string };

/** A plan and environment that an event triggers. */
export interface EventRun {
  readonly plan: string;
  readonly path: string;
  readonly environment: string;
}

/** Lists an event's runs in file order. Pushes to non-default branches start none. */
export function runsFor(policy: Policy, event: PolicyEvent): readonly EventRun[] {
  if (event.kind === 'push' && event.branch !== event.defaultBranch) return [];
  return policy.plans.flatMap(({ name, path, events }) =>
    (event.kind === 'push' ? events.push : events.pullRequest).map((environment) => ({
      plan: name,
      path,
      environment,
    })),
  );
}

/** Whether `exclude_bots` covers the author of a pull request. An App matches with or without its `[bot]` suffix. */
export function isExcludedBot({ excludeBots }: Policy, { openedBy }: Pick<PullRequest, 'openedBy'>): boolean {
  if (!excludeBots || !openedBy) return false;
  if (excludeBots === true) return openedBy.bot;
  const login = openedBy.login.toLowerCase();
  return excludeBots
    .map((listed) => listed.toLowerCase())
    .some((listed) => login === listed || login === `${listed}[bot]`);
}

type Blocks = NonNullable<PolicyContent['environments']>;

/** An environment and those that its `after` leads to, upstream first. Stops at a cycle. */
function chainTo(environment: string, blocks: Blocks): string[] {
  const chain = new Set([environment]);
  for (const name of chain) {
    const upstream = Object.hasOwn(blocks, name) ? blocks[name]?.after?.environment : undefined;
    if (upstream !== undefined) chain.add(upstream);
  }
  return [...chain].reverse();
}

/** Adds an empty block for a member of the chain that has none, unless its name looks like a typo of a declared one. */
function withChainBlocks(chain: readonly string[], blocks: Blocks, builtIn: readonly string[]): Blocks {
  const declared = [...builtIn, ...Object.keys(blocks)];
  const implied = chain.filter((name) => !declared.includes(name) && nearest(name, declared) === undefined);
  return { ...Object.fromEntries(implied.map((name) => [name, {}])), ...blocks };
}

/** A typo would otherwise leave the intended environment open without a word. @throws LockkeeperError ENV_UNKNOWN */
export function assertKnownEnvironment(policy: Policy, environment: string): void {
  const known = environmentsIn(policy);
  if (known.includes(environment)) return;
  throw codedError(
    'ENV_UNKNOWN',
    `Unknown environment ${quoted(environment)}${didYouMean(environment, known)}. Known environments: ${listed(known)}.`,
    'Use a known environment, or add this one under `environments` in lockkeeper.yaml.',
  );
}

/** Relative to the repository root. Always read from the default branch, never from the run's commit. */
export const policyPath = 'lockkeeper.yaml';

/** A likely misspelling. It is reported as an error, because the policy would otherwise be silently ignored. */
export const misspelledPolicyPath = policyPath.replace(/yaml$/, 'yml');

/** Any policy error stops the run, so all errors share one code. */
export const policyFile: FileKind = {
  noun: 'policy file',
  maxBytes: maxBytes.policy,
  codes: { syntax: 'POLICY_INVALID', shape: 'POLICY_INVALID', size: 'POLICY_INVALID' },
};
