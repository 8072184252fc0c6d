/** The parsed `lockkeeper.yaml` with defaults applied. Query it through the functions in `policy.ts`. */

import type { ToolMachine } from '../../ports/tool-runner.ts';
import type { AwsRoles } from './aws-roles.ts';
import type { CloudAccess } from './cloud-access.ts';
import type { KubernetesPolicy } from './cluster-limits.ts';
import type { NotifyEntry } from './notify.ts';
import type { Params } from './plan.ts';
import type { PrivateHost } from './private-host.ts';
import type { ReleaseWindow } from './release-window.ts';
import type { RollbackMay } from './rollback-may.ts';
import type { OptIn, RuleMatch, Verdict } from './rule.ts';

/** The ways to approve or reject a plan on an installation. */
export const approvalChannels = ['aws', 'check', 'comment', 'console', 'dashboard', 'slack'] as const;
export type ApprovalChannel = (typeof approvalChannels)[number];

/** @param listed undefined if the policy lists none. That allows every channel but the console, which a policy must ask for. */
export const allowsChannel = (listed: readonly ApprovalChannel[] | undefined, channel: ApprovalChannel): boolean =>
  listed?.includes(channel) ?? channel !== 'console';

export interface Policy {
  /** Name of the installation that runs this repository's releases. */
  readonly installation?: string;
  /** Where `state` says that the state is. Absent if the policy also names an installation. */
  readonly stateStore?: 'postgres';
  /** At least one; names and paths are unique. */
  readonly plans: readonly PolicyPlan[];
  /** Publishes a check even for commits without a plan file. */
  readonly checks?: 'always';
  /** Authors whose pull requests start no run: every bot, or these logins. */
  readonly excludeBots?: boolean | readonly string[];
  readonly dashboard: DashboardPolicy;
  /** Absent if there are no entries. */
  readonly notify?: readonly NotifyEntry[];
  /** Unlisted environments use the defaults. */
  readonly environments: Readonly<Record<string, EnvironmentPolicy>>;
}

/** One plan file of the repository. Its name is part of the key of everything it manages. */
export interface PolicyPlan {
  readonly name: string;
  readonly path: string;
  /** Patterns of the files that concern the plan. If absent, every pull request does. */
  readonly paths?: readonly string[];
  readonly events: PlanEvents;
}

/** The environments that each event applies to. */
export interface PlanEvents {
  readonly pullRequest: readonly string[];
  /** Pushes to the default branch only. */
  readonly push: readonly string[];
}

export interface EnvironmentPolicy {
  readonly protected: boolean;
  /** If this and `teams` are absent, repository maintainers and admins may approve. */
  readonly approvers?: readonly Approver[];
  /** Teams whose active members may approve, as `organization/slug`. If only teams are listed, `approvers` is an empty array. */
  readonly teams?: readonly string[];
  /** Defaults to all channels but the console. */
  readonly approvalChannels?: readonly ApprovalChannel[];
  /** How many people must approve. */
  readonly required: number;
  /** Absent if there are none. */
  readonly rules?: readonly Rule[];
  readonly conftest?: ConftestPolicy;
  /** Whether the commit's author and the user who triggered the run may approve it. */
  readonly allowSelf: boolean;
  /** `allow_self: false` is written out. Only then does it bind a CI job's approval without a list of approvers. */
  readonly forbidsSelf?: true;
  /** Decisions carry over from a pull request or an earlier request. Use `reviewsOnce`. */
  readonly approveOnPullRequest?: true;
  /** One approver is enough for a rollback, even one who started it or wrote its commit. */
  readonly soloRollback?: true;
  readonly rollbackMay?: RollbackMay;
  /** Runs are recorded as GitHub deployments. `environment` is the name there, if it differs. */
  readonly githubDeployments?: { readonly environment?: string };
  /** The configured value. Use `requiresRecheck` for the effective one. */
  readonly recheck?: boolean;
  /** Runs come from CI and are cheap to repeat. Sets the default for `recheck`. */
  readonly ciOnly: boolean;
  /** Lifetime of an approval request. */
  readonly expiresMs: number;
  /** If absent, changes may start at any time. */
  readonly windows?: readonly ReleaseWindow[];
  /** If absent, commits need not pass another environment first. */
  readonly after?: AfterPolicy;
  /** If absent, a release waits for no checks. */
  readonly waitFor?: WaitForPolicy;
  /** Globs of allowed secret addresses. Defaults to everything under the environment's prefix. */
  readonly secrets?: readonly string[];
  /** Globs of allowed credential variables. Defaults to each adapter's own. */
  readonly credentials?: readonly string[];
  /** Maps a credential variable to the name of a read-only secret in this environment. */
  readonly readCredentials: Readonly<Record<string, string>>;
  /** Maps a secret's address to the one that merge previews get in its place. */
  readonly readSecrets?: Readonly<Record<string, string>>;
  /** Allowed provider blocks by adapter. The plan's block must match one. Unrestricted if absent. */
  readonly providers?: Readonly<Record<string, readonly Params[]>>;
  /** Allowed hosts, with any non-default port. */
  readonly httpHosts: readonly string[];
  /** For local and CI runs only. */
  readonly privateHosts?: readonly PrivateHost[];
  /** If absent, approval requests are not posted to Slack. */
  readonly slack?: SlackTarget;
  /** Lease duration without renewal. Defaults to the installation's setting. */
  readonly leaseTtlMs?: number;
  readonly previews?: PreviewsPolicy;
  readonly drift: DriftPolicy;
  /** Whether a pull request's preview may call HTTP hosts, verify manual steps and run tools. */
  readonly planOnPullRequest: boolean;
  /** Generated workflows make that preview in a job of the pull request. */
  readonly plansInCi?: true;
  /** If absent, infrastructure tools are not allowed. */
  readonly stacks?: StacksPolicy;
  /** If absent, the roles of `stacks` sign requests to AWS. */
  readonly aws?: AwsRoles;
  /** If absent, command lines are not allowed. */
  readonly commands?: CommandsPolicy;
}

/** An environment's Rego policies. Paths are relative to the repository root, on the default branch. */
export interface ConftestPolicy {
  readonly policy: readonly string[];
  readonly data: readonly string[];
  /** Empty for all of them. */
  readonly namespaces: readonly string[];
  readonly regoVersion: 'v0' | 'v1';
  readonly version: string;
}

/** The checks that must succeed on a commit before it is written. */
export interface WaitForPolicy {
  /** At least one. */
  readonly checks: readonly RequiredCheck[];
  readonly timeoutMs: number;
}

export interface RequiredCheck {
  /** Compared case-insensitively, like `app`. */
  readonly name: string;
  /** Only this app's reports count. */
  readonly app?: string;
  readonly allowSkipped?: true;
  /** A pass counts only once the commit's CI has finished. */
  readonly afterCi?: true;
}

/** What a commit must pass in an upstream environment. */
export interface Soak {
  /** 0 if there is no wait. */
  readonly soakMs: number;
  /** Line ids. */
  readonly verify: readonly string[];
}

export interface AfterPolicy extends Soak {
  readonly environment: string;
}

/** An environment's settings for command lines. */
export interface CommandsPolicy extends ToolMachine {
  readonly failureOutput?: 'hidden' | 'shown';
  /** Pending migrations run on a copy of the database before approval is requested. */
  readonly rehearse?: boolean;
  /** IAM role ARN. Without a role the command has no AWS access. */
  readonly role?: string;
  readonly timeLimitMs: number;
}

/** An environment's settings for stack tools. */
export interface StacksPolicy extends ToolMachine {
  /** IAM role ARNs. Without a role the tool has no AWS access. */
  readonly planRole?: string;
  readonly applyRole?: string;
  readonly clouds?: CloudAccess;
  readonly kubernetes?: KubernetesPolicy;
  /** Plaintext environment variables for the tool. */
  readonly env: Readonly<Record<string, string>>;
  /** Maps an environment variable to a secret address. */
  readonly secrets: Readonly<Record<string, string>>;
  /** Time limit for one tool run. */
  readonly timeLimitMs: number;
  /** Whether the stacks of a run may share a build. Default: true. */
  readonly shareBuilds?: boolean;
}

export interface Approver {
  /** GitHub login, compared case-insensitively. */
  readonly github: string;
  /** ARN of the approver's IAM user, session, or role (all its sessions). */
  readonly aws?: string;
  /** IAM lets only this person use the session name in `aws`. */
  readonly awsNameEnforced?: true;
  /** Slack member id. */
  readonly slack?: string;
}

/** One of an environment's `rules`. */
export interface Rule {
  /** Unique in its environment. */
  readonly name: string;
  readonly match: RuleMatch;
  /** The policy's `then`. */
  readonly verdict: Verdict;
  /** `review` only, like `approvers` and `teams`. */
  readonly required?: number;
  /** An empty array if only teams are listed. */
  readonly approvers?: readonly Approver[];
  readonly teams?: readonly string[];
  /** `allow` only. */
  readonly including?: readonly OptIn[];
}

export interface SlackTarget {
  /** A channel's id. */
  readonly channel: string;
  /** A user group's id. */
  readonly mention?: string;
}

/** Limits on an unprotected environment's pull request previews. An absent field sets no limit. */
export interface PreviewsPolicy {
  readonly label?: string;
  readonly drafts?: boolean;
  readonly idleMs?: number;
  /** Counts pull requests, however many plans each has. */
  readonly max?: number;
}

/** Scheduled scans of an environment. */
export interface DriftPolicy {
  readonly enabled: boolean;
  /** Interval between scans. */
  readonly scheduleMs: number;
  /** Lines to scan, along with their dependencies. Defaults to all lines. */
  readonly lines?: readonly string[];
  /** Whether new drift triggers a notification. */
  readonly notify: boolean;
  /** The number of consecutive failed scans that triggers a notification. Absent: none does. */
  readonly notifyAfterFailures?: number;
  readonly ignore: readonly {
    readonly line?: string;
    readonly resource?: string;
    readonly path?: string;
    readonly reason: string;
  }[];
  /** Attributes whose live values may be shown: `<adapter>.<op>#<path>`, or `<type>#<path>` for other tools' resources. Defaults to none. */
  readonly show?: readonly string[];
  /** Kubernetes images and replica counts appear only if `show` lists them. */
  readonly hidesWorkloads?: true;
}

/** Use `hasDashboard` for the effective value of `enabled`. */
export interface DashboardPolicy {
  readonly enabled?: boolean;
  readonly label: string;
  readonly title: string;
  /** Base URL of the header images, without a trailing slash. If absent, the header is text. */
  readonly pictures?: string;
}
