import type { ExecRequest } from '../../../events/exec-request.ts';
import type { Selection } from '../../../events/selection.ts';
import type { RequestedChanges } from '../dashboard/requested-changes.ts';
import type { ScanOptions } from '../scan/scan-options.ts';
import type { Purpose } from './purpose.ts';
import type { RunIntent } from './run-kind.ts';

/** What was asked for, by whom and when. Set when the run is created. */
export interface RunRequest {
  readonly purpose: Purpose;
  /** The purpose's intent, as it is stored and printed. */
  readonly intent: RunIntent;
  readonly options: RunOptions;
  readonly startedAt: string;
  /** GitHub login of the user who triggered the run. Used to refuse self-approval. */
  readonly triggeredBy?: string;
  /** Id of the run that this run retries. */
  readonly retryOf?: string;
  /** The run may take a free lease before it reads its pull request. Older code ignores this and reads twice. */
  readonly leaseFirst?: true;
  /** Started by a pull request's webhook, the sweep or promotion. It brings an expired preview back only for a new commit. */
  readonly automatic?: true;
}

/** A plan of the policy. `object` is the bucket key of an uncommitted plan file. */
export interface PlanSource {
  readonly name: string;
  readonly path: string;
  readonly object?: string;
}

export interface RunOptions {
  /** Overwrite changes made outside Lockkeeper, in all lines or the listed ones. */
  readonly reconcile?: boolean | readonly string[];
  /** The line whose adoption override started this run. Only this run may use the override. */
  readonly adopt?: string;
  /** The line whose `accept` override started this run. If no drift was shown, the run accepts what it finds. */
  readonly accept?: string;
  /** Lines whose resources are deleted and recreated. */
  readonly recreate?: readonly string[];
  /** Plans and applies only: the run is partial. */
  readonly selection?: Selection;
  /** The pull request whose comment started a partial run, and which gets its result. */
  readonly replyTo?: number;
  /** Started by the nightly clean-up. The run may only destroy. */
  readonly cleanUp?: true;
  /** The run acts only if the policy's rules for previews now give another result (P13). */
  readonly previewCheck?: true;
  /** Previews the effect of merging a pull request, with only the policy's read-only credentials and secrets. */
  readonly afterMerge?: true;
  /** Plans only: a user asked from this branch what its merge would change in the default branch's scope. */
  readonly fromBranch?: string;
  /** Prune only: remove the resources this run created instead of orphans. */
  readonly undo?: string;
  /** With `undo`: also restore the values that run updated. */
  readonly restore?: true;
  /** Prune only: limit removal to this line's orphans. */
  readonly only?: string;
  /** Prune only: stop managing the resources of line `only`, or of every line, and leave them at the provider. */
  readonly forget?: true;
  /** With `forget`: only the orphans. */
  readonly orphans?: true;
  /** Prune only: transfer the resources of line `only`, or of every line, to another plan, there named `line`. */
  readonly moveTo?: { readonly plan: PlanSource; readonly line?: string };
  /** Local runs only: every plan of the policy, as found in the working tree. One without `object` has no file. */
  readonly plans?: readonly PlanSource[];
  /** Started by `lockkeeper retire`. The repository is gone, so an administrator's command replaces the approval. */
  readonly retires?: true;
  /** The user has confirmed a prune or recovery. Without it, the run only lists what it would do. */
  readonly confirmed?: true;
  /** Plans only: read these outputs for `lockkeeper exec`. `principal` is the caller on an installation. */
  readonly exec?: ExecRequest & { readonly principal?: string };
  /** Promotion chose the commit, for this run or the one that it repeats, so it need not be the branch tip (P14). */
  readonly promoted?: true;
  /** Id of the apply whose `verify` lines this run repeats. `selection` names them. */
  readonly verify?: string;
  /** Scans only: the trigger and the lines to scan. */
  readonly scan?: ScanOptions;
  /** The dashboard request that started the run and limits its changes. */
  readonly dashboardRequest?: RequestedChanges;
  /** A user chose the commit, and it was on the branch then. A force push that removes it withdraws the run (P6). */
  readonly wasOnBranch?: true;
  /** What to do while another run holds the lease. */
  readonly busy: 'wait' | 'fail';
  /** The installation that this run bypassed with `--local`. */
  readonly beside?: string;
  /** The operating system user who started a local run. It is not a GitHub login, so approval rules ignore it. */
  readonly localUser?: string;
}

/** Whether the run plans unmerged code in the default branch's scope, where it must lock and record nothing. */
export const isUnmerged = ({ afterMerge, fromBranch }: RunOptions): boolean =>
  afterMerge === true || fromBranch !== undefined;

/** Whether the run is a pull request's merge preview, which reports on a check. */
export const hasMergeCheck = ({ afterMerge, fromBranch }: RunOptions): boolean =>
  afterMerge === true && fromBranch === undefined;
