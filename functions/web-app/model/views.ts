/** The JSON that the console's server sends to the browser. Queries copy fields one by one, so stored keys, tokens and ciphertext stay behind. */

export type Tone = 'good' | 'bad' | 'warn' | 'info' | 'unknown' | 'neutral';

export interface Badge {
  readonly text: string;
  readonly tone: Tone;
  /** Explains a term that users may not know. */
  readonly meaning?: string;
}

export interface ProblemView {
  readonly code: string;
  readonly message: string;
  readonly hint?: string | undefined;
  /** The user may not read this. */
  readonly isRefusal?: boolean;
  /** Signing in may help. */
  readonly signIn?: boolean;
}

export interface Pair {
  readonly name: string;
  readonly value: string;
}

export interface SessionView {
  readonly target: string;
  readonly isLocal: boolean;
  /** Appended to suggested commands, such as ` --sim`. */
  readonly flags: string;
  /** The drift file named on the command line. */
  readonly file?: string | undefined;
  /** Shown above every page. */
  readonly notes?: readonly string[];
  /** The server's time, epoch ms. */
  readonly now: number;
  /** Set in an installation's console. Each action must send `csrf`. */
  readonly user?: { readonly login: string; readonly csrf: string };
  /** The page's repository, as `owner/name`. */
  readonly repository?: string | undefined;
}

export interface ScopeView {
  readonly plan: string;
  readonly environment: string;
  readonly scope: string;
  /** The scope in words, such as `Pull request #7`. */
  readonly title: string;
}

export interface RunSummary extends ScopeView {
  readonly run: string;
  readonly kind: string;
  readonly commit: string;
  /** The commit's subject, pull request and author. */
  readonly release?: string | undefined;
  readonly startedAt: string;
  readonly by: string | undefined;
  readonly badge: Badge;
  /** The plan for which the run last requested approval. */
  readonly digest: string | undefined;
}

export interface ScopeSummary extends ScopeView {
  readonly isPreview: boolean;
  readonly pullRequestUrl?: string | undefined;
  /** The time of the oldest commit in the scope's history. */
  readonly since: string | undefined;
  readonly badge: Badge;
  /** Absent if the scope has no readable receipt. */
  readonly latest?: {
    readonly run: string;
    readonly commit: string;
    readonly at: string;
    readonly managed: number;
    /** The preview's addresses. */
    readonly links: readonly string[];
    /** Without those, the outputs that are web addresses. */
    readonly outputLinks: readonly string[];
  };
}

export interface ScanSummary extends ScopeView {
  readonly run: string;
  readonly at: string;
  readonly badges: readonly Badge[];
  readonly hasDrift: boolean;
}

/** One plan in one environment. */
export interface ReleaseView {
  readonly title: string;
  readonly rows: readonly ReleaseRow[];
}

export interface ReleaseRow {
  readonly badge: Badge;
  readonly commit: string | undefined;
  readonly subject: string | undefined;
  readonly run: string | undefined;
  readonly digest: string | undefined;
  readonly text: string;
}

export interface PastReleaseView {
  readonly run: string;
  readonly commit: string;
  readonly at: string;
  readonly subject: string;
  readonly author: string | undefined;
  readonly pullRequest: { readonly number: number; readonly url: string | undefined } | undefined;
  readonly badges: readonly Badge[];
  readonly details: string;
}

export interface HistoryView {
  readonly environments: readonly {
    readonly title: string;
    readonly releases: readonly PastReleaseView[];
    readonly more: boolean;
  }[];
  readonly notes: readonly string[];
}

export interface PendingView extends RunSummary {
  readonly digest: string;
  readonly expiresAt: string;
  /** It waits for something else now, such as a release window. */
  readonly isApproved: boolean;
}

export interface OverviewView {
  readonly repository: string;
  readonly releases: readonly ReleaseView[];
  readonly environments: readonly string[];
  readonly scopes: readonly ScopeSummary[];
  readonly approvals: readonly PendingView[];
  readonly freezes: readonly { readonly environment: string; readonly text: string }[];
  readonly scans: readonly ScanSummary[];
  readonly runs: readonly RunSummary[];
}

export interface FieldView {
  readonly path: string;
  readonly before: string;
  readonly after: string;
  readonly forcesReplacement?: boolean;
}

export interface ChangeView {
  readonly line: string;
  readonly label: string;
  readonly badge: Badge;
  readonly fields: readonly FieldView[];
}

export interface LineView {
  readonly line: string;
  readonly type: string;
  readonly needs: readonly string[];
  readonly badge: Badge;
  readonly changes: readonly ChangeView[];
  readonly details: readonly Pair[];
  readonly outputs: readonly Pair[];
  readonly problem: ProblemView | undefined;
  readonly hasToolOutput: boolean;
  /** Only while a stack or command runs. */
  readonly progress?: ProgressView | undefined;
}

/** Holds no output, so every reader of the run may see it. */
export interface ProgressView {
  readonly startedAt: string;
  /** Only while a stack is applied or destroyed. `addresses` names the first of the `active` resources. */
  readonly resources?:
    | { readonly done: number; readonly total: number; readonly active: number; readonly addresses: readonly string[] }
    | undefined;
}

export interface RunView extends RunSummary {
  readonly activity: 'running' | 'paused' | 'ended';
  readonly summary: string | undefined;
  /** The button that takes this release back, and its confirmation. */
  readonly rollback: { readonly label: string; readonly title: string; readonly text: string } | undefined;
  /** The run that this one waits for, or that has taken its place. */
  readonly other: { readonly run: string; readonly text: string } | undefined;
  /** What a hotfix would skip, if a signed-in user can ask for one. */
  readonly hotfix?: string | undefined;
  /** The preview's addresses. */
  readonly links: readonly string[];
  readonly unmanaged: { readonly summary: string; readonly names: readonly string[] } | undefined;
  readonly lines: readonly LineView[];
  /** Why the signed-in user gets no lines. */
  readonly withheld?: string;
  readonly problems: readonly ProblemView[];
  readonly notes: readonly string[];
  readonly events: readonly {
    readonly at: string;
    readonly round: number;
    readonly badge: Badge;
    readonly detail: string;
  }[];
}

export interface ApprovalView extends ScopeView {
  readonly digest: string;
  readonly kind: string;
  readonly commit: string;
  readonly run: string | undefined;
  readonly badge: Badge;
  /** Set while the plan can be approved or rejected. */
  readonly expiresAt: string | undefined;
  /** It is a merge preview's plan, which is applied only after the merge. */
  readonly isPreview: boolean;
  /** The number of the request within its run. */
  readonly q: number | undefined;
  /** Why a signed-in user cannot give a verdict. */
  readonly refusals?: { readonly approve?: string; readonly reject?: string };
  /** The digest of the plan that replaced this one. */
  readonly replacedBy: string | undefined;
  /** Why its run has ended without applying all of it, and the run that followed. */
  readonly ending?: { readonly text: string; readonly laterRun: string | undefined } | undefined;
  readonly previous: { readonly digest: string; readonly reason: string; readonly comparison: string } | undefined;
  readonly details: readonly Pair[];
  /** What speaks against approving it, such as a hold or a revert. */
  readonly objections: readonly string[];
  readonly warnings: readonly string[];
  /** See {@link RunView.hotfix}. */
  readonly hotfix?: string | undefined;
  readonly notes: readonly Pair[];
  /** Most destructive first. */
  readonly changes: readonly ChangeView[];
  /** Set if another plan was approved: the changes that differ from it, and why. */
  readonly difference?: { readonly changes: readonly ChangeView[]; readonly texts: readonly string[] } | undefined;
  readonly destructive: number;
  readonly unchanged: number;
  readonly hasToolDiff: boolean;
}

export interface DriftRecordView {
  readonly address: string;
  readonly badge: Badge;
  readonly read: string;
  readonly fields: readonly FieldView[];
  readonly notes: readonly string[];
}

export interface DriftBlockView {
  readonly name: string;
  readonly badge: Badge;
  /** The read that produced the block's status. */
  readonly read: string;
  readonly records: readonly DriftRecordView[];
}

export interface DriftView {
  readonly title: string;
  readonly at: string | undefined;
  readonly warnings: readonly string[];
  readonly blocks: readonly DriftBlockView[];
}

export interface ReceiptView {
  readonly run: string;
  readonly round: number;
  readonly commit: string;
  readonly at: string;
  readonly summary: string;
  readonly hash: string;
  readonly by: string | undefined;
  readonly approvers: readonly string[];
  readonly digest: string | undefined;
}

export interface ResourceEvent extends Pick<ChangeView, 'badge' | 'fields'> {
  /** An index into `ReceiptsView.receipts`. */
  readonly receipt: number;
  /** Set if the change was made before the run planned again: the plans that were approved until then. */
  readonly earlierPlans?: readonly string[];
}

export interface ResourceHistory extends Pick<ChangeView, 'line' | 'label'> {
  readonly id: string;
  /** Newest first. */
  readonly events: readonly ResourceEvent[];
}

export interface ReceiptsView extends ScopeView {
  readonly links: number;
  /** Why the chain does not verify. */
  readonly broken: string | undefined;
  /** Oldest first. */
  readonly receipts: readonly ReceiptView[];
  readonly resources: readonly ResourceHistory[];
}

/** The response of each `GET /api/<name>`. */
export interface Queries {
  readonly session: SessionView;
  readonly overview: OverviewView;
  readonly history: HistoryView;
  readonly run: RunView;
  readonly 'tool-output': string;
  readonly approval: ApprovalView;
  readonly 'tool-diff': readonly Pair[];
  readonly scans: readonly ScanSummary[];
  readonly drift: DriftView;
  readonly 'drift-file': DriftView;
  readonly scopes: readonly (ScopeView & { readonly destroyed: boolean })[];
  readonly receipts: ReceiptsView;
}

/** The response of each `POST /api/<name>`. */
export interface Actions {
  readonly approve: Badge;
  readonly reject: Badge;
  /** `run` is absent if an installation has not started it yet. */
  readonly rollback: Badge & { readonly run?: string };
  readonly 'open-drift': DriftView;
}
