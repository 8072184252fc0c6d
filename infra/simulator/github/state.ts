import { z } from 'zod';
import type { SimContext } from '../kit/context.ts';
import { milliseconds, pageSize } from '../kit/settings.ts';

export const settings = z.strictObject({
  pageSize,
  /** Turns the rate limits off, as on Enterprise Server. */
  unlimited: z.boolean().optional(),
  /** The App has `deployments: write`. */
  writesDeployments: z.boolean().optional(),
  /** How long a new installation token is refused, as when GitHub has not replicated it yet. */
  tokenLagMs: milliseconds.optional(),
});

/** Simulated GitHub state. Times are in epoch ms. */
export interface GitHubState {
  readonly app: { readonly id: number; readonly slug: string; readonly installationId: number };
  hook?: { readonly url: string };
  /** Set by the manifest flow or through the API. */
  webhookSecret?: string;
  /** A submitted manifest whose code has not been exchanged yet. */
  registration?: {
    readonly code: string;
    readonly webhookUrl: string;
    readonly callbackUrls?: string[];
    readonly expires: number;
  };
  signIn?: SignIn;
  readonly repositories: Repository[];
  teams?: Team[];
  /** Webhook delivery attempts, oldest first. `askedAgain` lists pending redeliveries. */
  deliveries?: Delivery[];
  askedAgain?: number[];
  /** Expiry times by installation token. */
  readonly tokens: Record<string, number>;
  readonly settings: z.output<typeof settings>;
}

export type Context = SimContext<GitHubState>;

/** The App as an OAuth client. */
export interface SignIn {
  readonly clientSecrets: string[];
  readonly callbackUrls: string[];
  /** Logins that have authorized the App. */
  authorized: readonly string[];
  /** Ids of the App's installations in other accounts, which are listed for every user but answer 403. */
  forbidden?: number[];
  /** Codes that have not been exchanged yet. */
  readonly codes: Record<string, Issued & { readonly redirectUri: string; readonly challenge: string | null }>;
  /** User access tokens. */
  readonly tokens: Record<string, Issued>;
}

interface Issued {
  readonly login: string;
  readonly expires: number;
}

export interface Team {
  readonly organization: string;
  readonly slug: string;
  /** Slug of the team it is part of. */
  readonly parent?: string;
  /** Membership state by lowercase login. */
  members: Readonly<Record<string, 'active' | 'pending'>>;
}

export interface Delivery {
  readonly id: number;
  /** `X-GitHub-Delivery`, the same for every attempt. */
  readonly guid: string;
  readonly at: number;
  readonly redelivery: boolean;
  /** HTTP status, or 0 for no response. */
  readonly status: number;
  readonly event: string;
  readonly action: string | null;
}

export interface Repository {
  readonly id: number;
  owner: string;
  name: string;
  private: boolean;
  defaultBranch: string;
  /** Previous `owner/name` values, which redirect. */
  formerNames?: readonly string[];
  readonly createdAt: number;
  /** Whether the app is installed there. */
  installed: boolean;
  /** Commit of each branch. */
  readonly branches: Record<string, string>;
  readonly commits: Record<string, Commit>;
  /** Roles by login. */
  people?: Readonly<Record<string, Role>>;
  readonly pulls: PullRequest[];
  readonly comments: Comment[];
  issues?: Issue[];
  issuesOff?: true;
  readonly checks: CheckRun[];
  /** The check runs of other apps, and commit statuses. Oldest first. */
  ciChecks?: CheckRun[];
  statuses?: CommitStatus[];
  /** The suites whose status does not follow from their check runs. */
  ciSuites?: CheckSuite[];
  /** Those that the App created, oldest first. */
  deployments?: Deployment[];
}

export interface Deployment {
  readonly id: number;
  readonly at: number;
  readonly sha: string;
  readonly ref: string;
  readonly task: string;
  readonly environment: string;
  readonly description: string;
  readonly payload: Readonly<Record<string, unknown>>;
  readonly transient: boolean;
  readonly production: boolean;
  /** Oldest first. */
  readonly statuses: DeploymentStatus[];
}

export interface DeploymentStatus {
  readonly id: number;
  readonly at: number;
  readonly state: string;
  readonly description: string;
  readonly logUrl: string;
  readonly environmentUrl: string;
}

/** GitHub's own roles, or the name of one that an organization made on top of `write`. */
type Role = 'admin' | 'maintain' | 'write' | 'triage' | 'read' | (string & {});

export interface Commit {
  readonly sha: string;
  readonly message: string;
  readonly at: number;
  /** Defaults to `kim`. Null means no linked account. */
  readonly author?: string | null;
  readonly committer?: string | null;
  readonly parents: string[];
  /** Every file of the tree: path → text. */
  readonly files: Record<string, string>;
}

export interface PullRequest {
  readonly id: number;
  readonly number: number;
  readonly title: string;
  base: string;
  readonly branch: string;
  head: string;
  labels?: readonly string[];
  draft?: boolean;
  open: boolean;
  merged: boolean;
  /** Who opened it and who merged it; kim by default. */
  readonly author?: string | undefined;
  mergedBy?: string | undefined;
  /** Its entry in the merge queue: who added it, and the queue's branch and commit. */
  queued?: { readonly by: string; readonly branch: string; readonly sha: string };
  /** The latest test merge. `commit` is null after a conflict. */
  testMerge?: { readonly base: string; readonly head: string; readonly commit: string | null };
  /** The merge commit and the previous base commit. */
  mergedAs?: { readonly commit: string; readonly base: string };
  /** Its timeline's force pushes, base changes and reopenings, oldest first. */
  events?: readonly string[];
  /** The head repository, if it is a fork. Null if the fork was deleted. */
  fork: Fork | null | undefined;
  readonly createdAt: number;
  updatedAt: number;
  closedAt: number | undefined;
}

export interface Fork {
  readonly id: number;
  readonly owner: string;
  readonly name: string;
}

export interface Comment {
  readonly id: number;
  /** Issue or pull request number. */
  readonly issue: number;
  readonly author: string;
  body: string;
  readonly createdAt: number;
  updatedAt: number;
}

export interface Issue {
  readonly id: number;
  readonly number: number;
  title: string;
  body: string;
  readonly labels: string[];
  readonly author: string;
  open: boolean;
  readonly createdAt: number;
  updatedAt: number;
  /** Deleted, or moved to another repository. */
  gone?: true;
  /** Body revisions, oldest first. Empty until the first edit. */
  readonly edits: { readonly at: number; readonly editor: string; readonly body: string }[];
}

export interface CheckRun {
  readonly id: number;
  readonly sha: string;
  name: string;
  externalId: string;
  detailsUrl: string | null;
  status: string;
  conclusion: string | null;
  startedAt: string | null;
  completedAt: string | null;
  title: string | null;
  summary: string | null;
  text: string | null;
  actions?: readonly CheckAction[];
  /** Set if another app reported it. */
  readonly by?: { readonly app: string; readonly suite: number };
}

interface CheckSuite {
  readonly id: number;
  readonly sha: string;
  /** The slug of another app. */
  readonly app?: string | undefined;
  readonly status: string;
  readonly createdAt: string;
}

export interface CommitStatus {
  readonly id: number;
  readonly sha: string;
  readonly context: string;
  readonly state: string;
  readonly description: string | null;
  readonly creator: string;
  readonly at: number;
}

export interface CheckAction {
  readonly label: string;
  readonly description: string;
  readonly identifier: string;
}
