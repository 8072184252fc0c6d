import type { Step } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import type { Approvals } from '../approval/approvals.ts';
import type { Person } from '../approval/decision.ts';
import type { ChangedValues, Overwrite, PlanDifference } from '../approval/differences.ts';
import type { Freeze } from '../approval/freeze.ts';
import type { ShownHold } from '../approval/gate-findings.ts';
import type { ApprovedDifference, CarrySource, ReportedReview } from '../approval/review.ts';
import type { Ruling } from '../approval/ruling.ts';
import type { Unreleased } from '../approval/unreleased.ts';
import type { ApprovalChannel } from '../config/policy.ts';
import type { RequestedChanges } from '../dashboard/requested-changes.ts';
import type { UpstreamReport } from '../iac/upstream.ts';
import type { DriftItem } from '../ledger/drift.ts';
import type { ShownChange } from '../op/resource.ts';
import type { ShownValue } from '../op/value.ts';
import type { RunPromotion } from '../promotion/promotion.ts';
import type { SchemaRecord } from '../schema/difference.ts';
import type { SchemaForecast } from '../schema/forecast.ts';
import type { SchemaHistory } from '../schema/history.ts';
import type { CommitSummaries } from './commit-summary.ts';
import type { EarlierMerges } from './earlier-merges.ts';
import type { PreviewState } from './preview-state.ts';
import type { RunKind } from './purpose/purpose.ts';
import { type ReportedRollback, stayNote } from './purpose/rollback.ts';
import type { ReportedSelection } from './purpose/selection.ts';
import type { ReportedHotfix } from './reported-hotfixes.ts';

/** The outcome of a round. After `partial`, an external event starts the next round. */
export type RunStatus =
  | 'complete'
  | 'partial'
  | 'awaiting'
  | 'failed'
  | 'rejected'
  | 'expired'
  | 'cancelled'
  | 'superseded'
  | 'stale'
  | 'skipped'
  | 'fenced-out';

export type PlannedStatus =
  'create' | 'update' | 'delete' | 'adopt' | 'unchanged' | 'pending' | 'todo' | 'run' | 'blocked' | 'error';

export type AppliedStatus =
  | 'applied'
  | 'unchanged'
  | 'waiting'
  | 'failed'
  | 'rolled_back'
  | 'rollback_failed'
  | 'skipped'
  | 'blocked'
  | 'destroyed'
  | 'destroy_failed';

export type LineStatus = PlannedStatus | AppliedStatus;

/** A manual step from the plan file, masked. */
export interface ManualTodo {
  readonly title: string;
  readonly action: 'do' | 'undo';
  /** Markdown. */
  readonly instructions: string;
  /** Whether Lockkeeper can detect that the step is done. */
  readonly observable: boolean;
  /** The command that confirms the step. */
  readonly confirm?: string;
}

/**
 * The source of a planned input value. `ref` is an output, a template or a secret address; `dependsOn` lists the lines that provide it.
 * Sensitive values are null. `kept` with a `ref` is a one-time output that is no longer available.
 */
export type InputState =
  | { readonly state: 'literal'; readonly value: string | number | boolean | null }
  | {
      readonly state: 'resolved';
      readonly value: string | number | boolean | null;
      readonly ref: string;
      readonly dependsOn: readonly string[];
      readonly sensitive: boolean;
    }
  | {
      readonly state: 'pending';
      readonly value: null;
      readonly ref: string;
      readonly dependsOn: readonly string[];
      readonly sensitive: boolean;
    }
  | { readonly state: 'secret'; readonly value: null; readonly ref: string; readonly sensitive: true }
  | { readonly state: 'kept'; readonly value: null; readonly ref?: string };

/** One line of a report. `changes` show literals; secrets and sensitive values only by reference. */
export interface LineReport {
  readonly id: string;
  readonly adapter: string;
  readonly op: string;
  /** The line's recipe, as `<provider>.<op>`. */
  readonly recipe?: string;
  /** The single values of the line's own `provider`, such as its project. */
  readonly provider?: Readonly<Record<string, string>>;
  readonly status: LineStatus;
  /** Plans only: the source of each value, by dotted path. */
  readonly inputs?: Readonly<Record<string, InputState>>;
  readonly changes: readonly ShownChange[];
  /** Public outputs; a sensitive one is null. */
  readonly outputs: Readonly<Record<string, string | number | boolean | null>>;
  readonly problem?: Problem;
  /** The external event that the line waits for. */
  readonly waitingFor?: string;
  /** The line that this line waits for. */
  readonly waitingOn?: string;
  /** Previews only: what its plan assumes about stacks that are not applied yet. */
  readonly upstream?: UpstreamReport;
  /** How many resources a removal deleted. A stack counts once. */
  readonly removed?: number;
  readonly manual?: ManualTodo;
  readonly notes?: Readonly<Record<string, string>>;
  /** Labels of resources written in an earlier round, if the line is unchanged in this round. */
  readonly earlier?: readonly string[];
  /** What the line's command did to its database. */
  readonly schema?: SchemaRecord;
  /** The run deleted that database again, so nothing in `schema` is in effect. */
  readonly databaseDeleted?: true;
  readonly earlierSchemas?: SchemaHistory;
  /** What its pending migrations did elsewhere. A receipt has it as the approvers saw it. */
  readonly forecast?: SchemaForecast;
}

/** `unverified, self` marks a local user, who may approve their own run. */
export interface ReportedDecision {
  readonly verdict: 'approve' | 'reject';
  readonly person: string;
  readonly verification: 'verified' | 'unverified, self' | 'unverified, reported by CI';
  /** Who reported `person`, and in which role. */
  readonly ci?: NonNullable<Person['ci']>;
  /** The approval channel. Absent in older receipts. */
  readonly through?: Person['through'];
  readonly at: string;
  /** The user's reason for a rejection, if they gave one. */
  readonly reason?: string;
  /** Where the decision was given, if it was carried over from a pull request or an earlier request. */
  readonly from?: Pick<CarrySource, 'run' | 'digest' | 'pullRequest'>;
}

/** Records that an approved plan became out of date. Written at most once per round (P7). */
export interface PlanStale {
  readonly round: number;
  /** `guard` (the approval check), or the id of the line that detected the change. */
  readonly step: string;
  readonly cause: 'state' | 'drift';
  /** The state that changed is a recipe. Not a `cause` of its own, because older CLIs reject unknown causes. */
  readonly recipe?: true;
  /** What changed is the working tree. */
  readonly files?: true;
  /** A newer scan found outside edits that the plan would overwrite, and that its request did not show: the first 20 resources. */
  readonly edited?: readonly string[];
  /** The stop was expected: the line is a stack that could not be planned before its dependencies were applied. */
  readonly waited?: true;
  readonly approved: string;
  /** Who approved that plan, if its lines had started. A report's own `decisions` cover only its last plan. */
  readonly decisions?: readonly ReportedDecision[];
  /** The rules that allowed that plan, if its lines had started. */
  readonly allowedBy?: readonly string[];
  /** Those lines ran on a break-glass approval. */
  readonly head?: 'unverified';
  /** Digest of the new plan. Null, never absent, until replanning succeeds. */
  readonly replanned: string | null;
  /** Whether the new plan differs by address or action; null until replanned. A new approval is required either way. */
  readonly differs: boolean | null;
  /** The first 20 resources that differ. */
  readonly different?: readonly PlanDifference[];
  /** The first 20 resources with the same action but different values. Lists attribute names, never values. */
  readonly changedValues?: readonly ChangedValues[];
}

/** The result or preview of the `state recover` command. */
export interface Recovery {
  /** Preview only; nothing was written. */
  readonly dry: boolean;
  /** The newest readable receipt and its fence. */
  readonly from: { readonly run: string; readonly round: number; readonly at: string; readonly fence: number };
  /** Newer receipt versions that are damaged, newest first. */
  readonly skipped: readonly { readonly version: string; readonly at: string; readonly why: string }[];
  /** `restore`: missing or damaged, rebuilt from the receipt. `keep`: intact. `lost`: damaged and not in any receipt. */
  readonly lines: readonly {
    readonly line: string;
    readonly does: 'restore' | 'keep' | 'lost';
    /** Labels of the restored or kept resources. */
    readonly resources: readonly string[];
    /** Resources that now have another owner and are not restored. */
    readonly foreign: readonly { readonly label: string; readonly owner: string }[];
  }[];
  readonly head: 'restore' | 'keep';
  /** Set if the lease was damaged. */
  readonly lease?: 'replace';
}

export interface ReportedApprovalRequest extends Pick<Approvals, 'allowedBy' | 'waitsFor'> {
  readonly digest: string;
  /** Sequence number within the run. Absent in older reports. */
  readonly q?: number;
  readonly expiresAt: string;
  /** Logins, and teams as `team acme/releases`. */
  readonly approvers?: readonly string[];
  /** Number of approvals required. Defaults to one. */
  readonly required?: number;
  /** The commit's author and the user who started the run may also approve. */
  readonly allowSelf?: true;
  /** Those who cannot approve, because they wrote what is released or started the run. Absent in older reports. */
  readonly barred?: readonly string[];
  /** This and the next two say why people are barred from a rollback. Absent in other runs, and if nobody is barred. */
  readonly starter?: string;
  /** The commit's authors, if its release was taken back or had no second person. Otherwise empty. */
  readonly barredAuthors?: readonly string[];
  /** The authors of each held change that the rollback repeats. */
  readonly heldAuthors?: readonly (readonly string[])[];
  /** The channels that policy allowed when the plan was made, for display only. Absent: all. */
  readonly channels?: readonly ApprovalChannel[];
  /** The commits since the last release. */
  readonly unreleased?: Unreleased;
  /** Approvers so far, while the run is still waiting. */
  readonly approvedBy?: readonly string[];
  /** Set if another plan was approved, so that approvers need to see only how this one differs. */
  readonly difference?: ApprovedDifference;
  /** The holds that an approval would answer. */
  readonly heldBy?: readonly ShownHold[];
  /** What else speaks against the commit, such as a failed check or a hotfix in an earlier environment. */
  readonly cautions?: readonly string[];
  /** Which decisions were carried over, and why others were not. */
  readonly notes?: readonly string[];
  /** The previous request's digest and the first 20 plain-text values that changed since. */
  readonly earlier?: { readonly digest: string; readonly literals: readonly ChangedLiteral[] };
}

/** An attribute whose value differs between two consecutive plans. At least one side is plain text. */
export interface ChangedLiteral {
  readonly line: string;
  readonly label: string;
  readonly path: string;
  readonly before: ShownValue;
  readonly after: ShownValue;
}

/** A preview's URL. `url` is the branch's stable URL if the provider offers one. */
export interface PreviewAddress {
  readonly line: string;
  readonly url: string;
  /** The address of this commit's deployment, if it differs. */
  readonly commitUrl?: string;
}

/** What a run did or would do. Used as the receipt body and rendered in comments, checks and the terminal. */
export interface RunReport {
  readonly format: 1;
  readonly run: string;
  readonly kind: RunKind;
  readonly status: RunStatus;
  readonly round: number;
  readonly repository: { readonly id: string; readonly owner: string; readonly name: string };
  readonly plan: { readonly name: string; readonly path: string; readonly hash?: string };
  readonly environment: string;
  readonly scope: string;
  readonly commit: string;
  /** Describes the commits that the report names. */
  readonly commits?: CommitSummaries;
  /** The policy protects an environment that the run writes to. Absent in older reports. */
  readonly protected?: true;
  /** Only without a pull request. Absent in older reports. */
  readonly branch?: string;
  readonly pullRequest?: number;
  readonly startedAt: string;
  readonly finishedAt: string;
  /** The run-level error, if any. */
  readonly problem?: Problem;
  readonly previews?: readonly PreviewAddress[];
  /** Only if the policy limits the pull request's preview. */
  readonly previewState?: PreviewState;
  /** A failed line stopped only its dependants, and finished lines stay. */
  readonly onFailure?: 'continue';
  readonly lines: readonly LineReport[];
  /** Previews only: the lines whose plans may change once their upstream stacks are applied. */
  readonly incomplete?: readonly string[];
  /** Plans of unmerged code only, unless every line is unchanged. */
  readonly earlierMerges?: EarlierMerges;
  readonly drift: readonly DriftItem[];
  /** Only in a plan that can be approved: the outside edits that it undoes. */
  readonly overwrites?: readonly Overwrite[];
  readonly warnings: readonly Problem[];
  /** Updates that a failed run did not roll back. */
  readonly notUndone: readonly string[];
  /** Resources that a stopped run created or changed and left in place. */
  readonly stays?: readonly string[];
  /** Resources that a destroy or rollback stopped managing but did not delete, with reasons. */
  readonly kept: readonly string[];
  /** What to do about `notUndone`, `kept` and the lines' notes. Absent only in older reports, whose sentences spell their commands. */
  readonly next?: readonly Step[];
  /** The approval request. */
  readonly approvalRequest?: ReportedApprovalRequest;
  /** What the environment's rules say about the plan. Absent without rules. */
  readonly ruling?: Ruling;
  /** Plans only: what the rules of the working tree or pull request would say, if they differ. They are never enforced. */
  readonly draftRuling?: Ruling;
  /** Only in a merge preview with `approve_on_pull_request`. */
  readonly review?: ReportedReview;
  /** The freeze that blocks the plan, even if approved. */
  readonly frozen?: Freeze;
  readonly hotfixes?: readonly ReportedHotfix[];
  readonly decisions?: readonly ReportedDecision[];
  /** One record for each time an approved plan became stale, oldest first. */
  readonly stops?: readonly PlanStale[];
  /** Changes already applied under an earlier approval in this run. */
  readonly done?: readonly string[];
  /** The run proceeded on a break-glass approval during a GitHub outage. */
  readonly head?: 'unverified';
  /** The run whose expired lease this run took over. */
  readonly tookOver?: string;
  /** The run is partial. Not to be confused with the status `partial`, which means that it waits. */
  readonly selection?: ReportedSelection;
  /** The upstream evidence that let the commit in, and the soak that follows here. */
  readonly promotion?: RunPromotion;
  /** Set for the `rollback` command. `commit` is the one that it returns to. */
  readonly rollback?: ReportedRollback;
  /** The run repairs these lines from their live commits, and releases nothing. */
  readonly repairs?: readonly string[];
  /** Undo only: the run being undone. */
  readonly undoes?: string;
  /** The undo also restores that run's updates; `notUndone` names those it could not. */
  readonly restores?: true;
  /** The prune is a `forget`. `kept` lists the resources. */
  readonly forgets?: true;
  /** The prune is a `move` to the plan of this name. `kept` lists the resources. */
  readonly movesTo?: string;
  readonly recovery?: Recovery;
  /** The dashboard request that started the run: checkbox, digest and first requester. */
  readonly dashboardRequest?: Pick<RequestedChanges, 'box' | 'digest' | 'by' | 'at'>;
  /** How many resources the scope manages after the run. */
  readonly managed: number;
}

/** Whether a preview lacks something of the line's plan that only the apply of its upstream stacks can tell. */
export const isIncompleteLine = ({ upstream, status }: Pick<LineReport, 'upstream' | 'status'>): boolean =>
  upstream !== undefined && (status === 'pending' || (upstream.unknown ?? upstream.today) !== undefined);

/** The note on a stack that `when_changed` skipped. */
export const skippedStackNote = 'not planned';

/** The note with the `setup` command of a stack that has changes. */
export const setupNote = 'setup';

/** The notes of a line in a cluster, which an approver should see. */
export const clusterNotes = {
  unvalidated: 'unvalidated',
  hooks: 'hooks',
  kept: 'kept',
  adopts: 'adopts',
  taken: 'takes over',
} as const;

/** The note on a stack that its own configuration excludes. */
export const excludedStackNote = 'excluded';

/** The note on an unchanged stack whose state lacks an edit such as `depends_on`. */
export const notSavedNote = 'not saved until the next change';

/** The note that lists the outside edits which a line's apply has left in place. */
export const notRevertedNote = 'not reverted';

/** In the `accepted` note, introduces the line's other changes. */
export const heldBackLabel = 'also not applied until then';

/** Whether the line has changes that wait for the end of an acceptance. */
export const hasHeldBackChanges = ({ notes }: Pick<LineReport, 'notes'>): boolean =>
  notes?.['accepted']?.includes(`; ${heldBackLabel}: `) === true;

/** A skipped or excluded stack, or a line that a rollback leaves, is `unchanged` whatever its live state. */
export const isSkippedStack = ({ notes }: Pick<LineReport, 'notes'>): boolean =>
  (notes?.[skippedStackNote] ?? notes?.[excludedStackNote] ?? notes?.[stayNote]) !== undefined;
