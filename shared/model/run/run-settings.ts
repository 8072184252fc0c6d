import type { Problem } from '../../errors/error.ts';
import type { AwsRoles } from '../config/aws-roles.ts';
import type { NotifyTopic } from '../config/notify.ts';
import type { ApprovalChannel, SlackTarget } from '../config/policy.ts';
import type { WindowsByEnvironment } from '../config/release-window.ts';
import type { EncryptedArtifact } from '../iac/encrypted-artifact.ts';
import type { RunPromotion } from '../promotion/promotion.ts';
import type { CommitSummaries, CommitSummary } from './commit-summary.ts';
import type { EarlierMerges } from './earlier-merges.ts';
import type { PreviewState } from './preview-state.ts';
import type { StayingLine } from './purpose/rollback.ts';
import type { Coverage } from './purpose/selection.ts';

/** What policy, the plan file and the ledger said when the round was prepared. Empty until then. */
export interface RunSettings {
  /** The run plans first and applies only approved effects. */
  readonly gated?: true;
  /** The protected environments that the run writes to. */
  readonly protects?: readonly string[];
  /** `protects` names only an unprotected environment, which was held. Once it is lifted, the run needs no approval. */
  readonly heldOnly?: boolean;
  /** One of them had rules or Conftest policies, so evaluating a request needs the policy even without decisions. */
  readonly ruled?: true;
  /**
   * Local runs with uncommitted files. `committed`: the lines leave them out, so that an `allow` rule can cover the plan. `working`: none
   * did, so the lines use them. Absent: they use them too, and the commit has not been tried alone.
   */
  readonly files?: 'committed' | 'working';
  /** With that, in CI: the commit alone was planned, and changes nothing. */
  readonly commitUnchanged?: boolean;
  /** All of them have `approve_on_pull_request`. */
  readonly reviewsOnce?: true;
  /** With that, in a merge preview: the id of the merge result's files, and the `onFailure` that its release would have. */
  readonly previewed?: { readonly tree?: string; readonly onFailure?: 'continue' };
  /** All environments that policy protects, other than production. */
  readonly protectedEnvironments?: readonly string[];
  /** The policy lists several plans, so a suggested comment must name this one. */
  readonly amongPlans?: true;
  readonly leaseTtlMs?: number;
  /** Only if a line or a ledger entry signs requests to AWS. */
  readonly awsRoles?: AwsRoles;
  /** A failure also restores updated values. */
  readonly rollback?: 'restore';
  /** Applies only: a failed line stops only its dependants. */
  readonly onFailure?: 'continue';
  /** Source archives for stacks and commands, by commit. Those that were kept for a `destroy` are listed by object name. */
  readonly sources?: Readonly<Record<string, CommitSource>>;
  /** Plans only: the scope whose ledger entries an apply would take over. */
  readonly predecessor?: string;
  /** Plans of unmerged code only. */
  readonly earlierMerges?: EarlierMerges;
  /** Destroys only: the pull request was merged, or may have been. Set if a resource is to outlive a merge. */
  readonly merged?: 'yes' | 'unknown';
  /** Only if the policy limits the pull request's preview. */
  readonly previewState?: PreviewState;
  /** Set once an apply has passed the promotion gate of an environment in a chain. */
  readonly promotion?: RunPromotion;
  /** Releases of the default branch only: the run's commit, and the one that a rollback takes back. */
  readonly commits?: CommitSummaries;
  /** Previews, and merge previews that can be approved: the title and author of the pull request. */
  readonly pull?: CommitSummary;
  /** Rollbacks only: what the scope has gained since the earlier release. */
  readonly added?: readonly StayingLine[];
  /** Partial runs only. */
  readonly coverage?: Coverage;
  /** The release windows that bind a gated run, as last read from the policy. Empty if it is exempt from them. */
  readonly windows?: WindowsByEnvironment;
  /** The run has a GitHub deployment: its environment there, and the fence of the latest round that applied. */
  readonly deployment?: { readonly environment: string; readonly fence: number };
  /** Lifetime of approval requests. */
  readonly expiresMs?: number;
  /** What the policy's `notify` has receivers for in the run's environment. */
  readonly notifies?: readonly NotifyTopic[];
  /** Where to post approval requests. */
  readonly slack?: SlackTarget;
  /** This and the next three are for display only. Decisions are validated against current policy. */
  readonly approvers?: readonly string[];
  /** Number of approvals. */
  readonly required?: number;
  readonly allowSelf?: boolean;
  /** Absent: all but the console. */
  readonly channels?: readonly ApprovalChannel[];
}

/** A commit's source archive, or the error that prevented creating it. */
export type CommitSource = EncryptedArtifact | { readonly problem: Problem };

/** The environments that the policy protects among those that the run writes to. A hold asks for approval, and protects nothing. */
export const protectedIn = ({ heldOnly, protects = [] }: RunSettings): readonly string[] => (heldOnly ? [] : protects);
