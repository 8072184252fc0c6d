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

/** A commit as people know it. The addresses are absent if the host is unknown. */
export interface ReleaseName {
  readonly commit: string;
  readonly url?: string | undefined;
  readonly subject?: string | undefined;
  readonly author?: string | undefined;
  readonly pullRequest?: { readonly number: number; readonly url: string | undefined } | undefined;
  /** Its plan file was not the commit's. */
  readonly isEdited?: boolean | undefined;
}

export type ButtonAction = 'retry' | 'cancel' | 'confirm' | 'repair' | 'rollback' | 'hold' | 'unhold' | 'hotfix';

/** A button that the user may press, with its dialog. It posts `params` to the route `action`. */
export interface ButtonView {
  readonly action: ButtonAction;
  readonly params: Readonly<Record<string, string>>;
  readonly label: string;
  /** Stands beside the button, and says what to expect. */
  readonly caption?: string | undefined;
  readonly title: string;
  readonly text: string;
  /** The releases that the dialog names, such as what is live and what comes back. */
  readonly releases?: readonly { readonly role: string; readonly release: ReleaseName }[];
  /** The label of the dialog's button. */
  readonly confirm: string;
  readonly needsReason?: boolean;
}

/** What the user can do about something, or why they cannot do it here. */
export interface Offered {
  readonly buttons: readonly ButtonView[];
  readonly refusal?: string | undefined;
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
  readonly named: ReleaseName;
  /** The same as one text, if the run has stored it. */
  readonly release?: string | undefined;
  readonly branch: string;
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

/** One plan in one environment. An environment's card shows all of its plans. */
export interface ReleaseView extends Offered {
  readonly title: string;
  readonly plan: string;
  readonly environment: string;
  /** The environment that a commit must pass first. */
  readonly after: string | undefined;
  /** Its states, the worst first. */
  readonly badges: readonly Badge[];
  readonly rows: readonly ReleaseRow[];
}

export interface ReleaseRow {
  readonly kind: 'live' | 'run' | 'hold' | 'drift' | 'note';
  readonly badge: Badge;
  readonly commit: string | undefined;
  readonly subject: string | undefined;
  readonly release: ReleaseName | undefined;
  /** When it went live, or was scanned. */
  readonly at?: string | undefined;
  readonly run: string | undefined;
  readonly digest: string | undefined;
  readonly text: string;
  readonly buttons: readonly ButtonView[];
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
  readonly url: string | undefined;
  readonly rollback: ButtonView | undefined;
}

export interface HistoryView {
  readonly environments: readonly {
    readonly name: string;
    readonly title: string;
    readonly releases: readonly PastReleaseView[];
    readonly more: boolean;
    /** Why the user cannot roll it back. */
    readonly refusal: string | undefined;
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

/** A literal is JSON text, so only a placeholder such as `(secret)` starts with a parenthesis. */
export interface FieldView {
  readonly path: string;
  readonly before: string;
  readonly after: string;
  readonly forcesReplacement?: boolean;
  /** Only `after` is shown, for context. */
  readonly isUnchanged?: boolean;
  /** Takes the place of both values: the lines of a text, each after `+ `, `- ` or two spaces. */
  readonly lines?: readonly string[];
  /** Takes the place of both values, such as `new file`. */
  readonly remark?: string;
}

export interface ChangeView {
  readonly line: string;
  readonly label: string;
  /** The type of a stack's resource, if its address shows one. */
  readonly type?: string | undefined;
  readonly badge: Badge;
  readonly fields: readonly FieldView[];
}

/** One row for the changes that do the same. */
export interface ChangeGroup extends Omit<ChangeView, 'label'> {
  /** `fields` is what they share. A member's own has the same paths as every other member's. */
  readonly members: readonly Pick<ChangeView, 'label' | 'fields'>[];
  /** Set if values that the user cannot see are not known to be the same. */
  readonly hidden?: 'differ' | 'may differ' | undefined;
  readonly migrations?: MigrationsView | undefined;
  /** The other lines with changes that this one's line waits for. */
  readonly after?: readonly string[] | undefined;
}

export interface SchemaView {
  /** Dropped or emptied tables, and dropped columns. */
  readonly losses: readonly string[];
  readonly groups: readonly {
    readonly name: string;
    readonly title: string | undefined;
    readonly texts: readonly string[];
  }[];
}

export interface MigrationsView {
  /** `text` is absent if the user may not read it, or if `remark` says why. */
  readonly files: readonly {
    readonly path: string;
    readonly url: string | undefined;
    readonly remark: string;
    readonly text?: string | undefined;
  }[];
  readonly omitted: number;
}

export interface ChangesView {
  /** Most destructive first. */
  readonly groups: readonly ChangeGroup[];
  /** Why some values are not shown. */
  readonly withheld: string | undefined;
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
  /** Set while the run waits for a person to do something. */
  readonly manual?: { readonly title: string; readonly instructions: string; readonly text: string } | undefined;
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

export interface RunView extends RunSummary, Offered {
  readonly activity: 'running' | 'paused' | 'ended';
  readonly isScan: boolean;
  readonly summary: string | undefined;
  /** The lines that a rollback leaves out because they would lose something. */
  readonly losses?: readonly string[] | undefined;
  readonly schema?: SchemaView | undefined;
  /** The button among `buttons` that takes this release back. */
  readonly rollback: ButtonView | undefined;
  /** The run that this one waits for, or that has taken its place. `digest` is the plan for which it awaits approval. */
  readonly other: { readonly run: string; readonly digest?: string | undefined; readonly text: string } | undefined;
  /** What the hotfix among `buttons` would skip. */
  readonly hotfix?: string | undefined;
  /** What to do next, if no problem says it. */
  readonly next: readonly string[];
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

export interface CommitsView {
  /** Such as `3 commits since the last release`. */
  readonly title: string;
  readonly compareUrl: string | undefined;
  /** Newest first. */
  readonly commits: readonly ReleaseName[];
  readonly omitted: number;
}

export interface ApprovalView extends ScopeView, Offered {
  readonly digest: string;
  readonly kind: string;
  readonly commit: string;
  readonly release: ReleaseName;
  /** For a rollback: the release that it takes back. */
  readonly from: ReleaseName | undefined;
  readonly by: string | undefined;
  readonly askedAt: string | undefined;
  /** Counts the changes. */
  readonly summary: string | undefined;
  readonly commits: CommitsView | undefined;
  /** Where the commit has been, or what a rollback takes back and leaves. */
  readonly context: readonly string[];
  /** What may be lost besides the changes that delete or replace, as in a migration. */
  readonly unknowns: readonly string[];
  /** What its migrations did elsewhere. */
  readonly schema: SchemaView | undefined;
  /** What approving does besides the changes. */
  readonly effects: readonly string[];
  /** How to decide, if the policy does not allow the user's channel. */
  readonly elsewhere?: string | undefined;
  readonly run: string | undefined;
  readonly badge: Badge;
  /** Set while the plan can be approved or rejected. */
  readonly expiresAt: string | undefined;
  /** It is a merge preview's plan, which is applied only after the merge. */
  readonly isPreview: boolean;
  /** The number of the request within its run. */
  readonly q: number | undefined;
  /** Why the user cannot give a verdict. */
  readonly refusals?: { readonly approve?: string; readonly reject?: string };
  /** The digest of the plan that replaced this one. */
  readonly replacedBy: string | undefined;
  /** Why its run has ended without applying all of it, and the run that followed. */
  readonly ending?: { readonly text: string; readonly laterRun: string | undefined } | undefined;
  readonly previous:
    | { readonly digest: string; readonly wasApproved: boolean; readonly reason: string; readonly comparison: string }
    | undefined;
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

/** A line of a scan that found drift in it. */
export interface DriftedLine extends Offered {
  readonly line: string;
  /** A run has written the line since, so the drift may be gone. */
  readonly isOutdated: boolean;
  /** The run that is repairing it. */
  readonly repair: { readonly run: string; readonly digest: string | undefined } | undefined;
  /** `before` is the expected value, and `after` the live one. */
  readonly resources: readonly (Omit<ChangeView, 'line'> & {
    readonly since: string | undefined;
    readonly notes: readonly string[];
  })[];
  /** How to revert the edit. */
  readonly advice: string;
  /** How to keep it instead. */
  readonly alternatives: readonly string[];
}

export interface DriftView {
  /** The lines with drift. Absent if the view shows a drift file instead of a stored scan. */
  readonly drifted?: readonly DriftedLine[];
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
  readonly runs: readonly RunSummary[];
  readonly run: RunView;
  readonly 'tool-output': string;
  readonly approval: ApprovalView;
  readonly changes: ChangesView;
  readonly 'tool-diff': readonly Pair[];
  readonly scans: readonly ScanSummary[];
  readonly drift: DriftView;
  readonly 'drift-file': DriftView;
  readonly scopes: readonly (ScopeView & { readonly destroyed: boolean })[];
  readonly receipts: ReceiptsView;
}

/** `run` is the run to follow. It is absent if an installation has not started it yet. */
export type ActionResult = Badge & { readonly run?: string };

/** The response of each `POST /api/<name>`. */
export interface Actions extends Readonly<Record<ButtonAction, ActionResult>> {
  readonly approve: Badge;
  readonly reject: Badge;
  readonly 'open-drift': DriftView;
}
