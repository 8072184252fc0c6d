import type { Problem } from '../../errors/error.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Item } from '../../ports/table.ts';
import { assertReadableItem, isText } from '../../table/damaged.ts';
import type { Decision } from '../approval/decision.ts';
import type { Freeze } from '../approval/freeze.ts';
import type { Unreleased } from '../approval/unreleased.ts';
import type { ApprovalChannel, SlackTarget } from '../config/policy.ts';
import type { RequestedChanges } from '../dashboard/requested-changes.ts';
import type { LinePhase, Phase } from '../phase/phase.ts';
import { phaseTraits } from '../phase/phase.ts';
import type { AsOf, ScanOptions } from '../scan/scan-options.ts';
import type { RunStatus } from './report.ts';
import type { RunIntent, RunKind } from './run-kind.ts';
import { isScan } from './run-kind.ts';
import type { EncryptedArtifact } from './run-line.ts';

/** A Step Functions task token that the run has yet to complete. */
export interface TaskToken {
  readonly token: string;
  /** When its state was entered. */
  readonly entered: string;
}

/** Why a run is stopping. `failed` and `stale` last for one round; other causes are permanent (P1). `died` means a control step was dead-lettered. */
export interface Stopping {
  readonly cause: 'failed' | 'stale' | 'superseded' | 'cancelled' | 'died';
  readonly round: number;
  /** The phase and step attempt of a crash, used to recognize duplicate dead letters. */
  readonly phase?: Phase;
  readonly attempt?: number;
  readonly problem?: Problem;
  /** When a step of the run first reached the dead-letter queue, epoch ms. */
  readonly since?: number;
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
  /** The line whose `accept` override started this run. If no drift was shown earlier, the drift this run finds is accepted. */
  readonly accept?: string;
  /** Lines whose resources are deleted and recreated. */
  readonly recreate?: readonly string[];
  /** Started by the nightly clean-up. The run may only destroy. */
  readonly cleanUp?: true;
  /** Previews the effect of merging a pull request, with read-only credentials and no secrets. */
  readonly afterMerge?: true;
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
  /** Prune only: transfer the resources of line `only`, or of every line, to another plan. `line` is the line's id there, if it differs. */
  readonly moveTo?: { readonly plan: PlanSource; readonly line?: string };
  /** Local runs only: every plan of the policy, as found in the working tree. One without `object` has no file. */
  readonly plans?: readonly PlanSource[];
  /** Started by `lockkeeper retire`: GitHub no longer has the repository, so an administrator's command replaces the approval. */
  readonly retires?: true;
  /** Without this, a prune or recovery only shows a preview. */
  readonly confirmed?: true;
  /** Scans only: the trigger and the lines to scan. */
  readonly scan?: ScanOptions;
  /** The dashboard request that started the run and limits its changes. */
  readonly ticked?: RequestedChanges;
  /** What to do while another run holds the lease. */
  readonly busy: 'wait' | 'fail';
  /** The installation that this run bypassed with `--local`. */
  readonly beside?: string;
  /** The operating system user who started a local run. It is not a GitHub login, so approval rules ignore it. */
  readonly localUser?: string;
}

/** The item `RUN#<id>` / `META`. */
export interface Run {
  readonly id: string;
  readonly intent: RunIntent;
  /** The actual kind, set while preparing. */
  readonly kind?: RunKind;
  readonly repository: Repository;
  /** `object` is the bucket key of an uncommitted plan file. */
  readonly plan: {
    readonly name: string;
    readonly path: string;
    readonly object?: string;
    readonly hash?: string;
    readonly recipes?: string;
  };
  readonly environment: string;
  readonly scope: string;
  readonly commit: string;
  readonly branch: string;
  readonly pullRequest?: number;
  /** GitHub login of the user who triggered the run. Used to refuse self-approval. */
  readonly triggeredBy?: string;
  /** Id of the run that this run retries. */
  readonly retryOf?: string;
  /** The run may take a free lease before it reads its pull request. Older code ignores this and reads twice. */
  readonly leaseFirst?: true;
  readonly options: RunOptions;
  /** From the plan file: a failure also restores updated values. */
  readonly rollback?: 'restore';
  readonly phase: Phase;
  readonly round: number;
  readonly stopping?: Stopping;
  readonly step?: { readonly attempt: number; readonly until: number };
  /** Progress in writing a phase's items. Valid only for the same phase and fence. */
  readonly cursor?: Cursor;
  /** When the queued lease retry message is due, epoch ms. */
  readonly waitsUntil?: number;
  /** When the run began to wait for the lease in this round and phase, epoch ms. */
  readonly leaseWait?: { readonly round: number; readonly phase: Phase; readonly since: number };
  readonly outcome?: RunStatus;
  /** Overrides the status derived from the lines, for example after a rejection in a later round. */
  readonly ending?: RunStatus;
  /** The decisions that led to `ending`. */
  readonly answers?: readonly Decision[];
  readonly problem?: Problem;
  readonly warnings?: readonly Problem[];
  readonly tookOver?: string;
  /** The run ended during a GitHub outage and its result is not published yet. */
  readonly untold?: true;
  /** Object key of the latest report. */
  readonly report?: string;
  /** The run plans first and applies only approved effects. */
  readonly gated?: true;
  /** The protected environments that the run writes to. */
  readonly protects?: readonly string[];
  /** The environments that policy protected when the run was prepared, other than production. */
  readonly protectedEnvironments?: readonly string[];
  /** Lease duration from policy when the run was prepared. */
  readonly leaseTtlMs?: number;
  /** Lifetime of approval requests, from policy at planning time. */
  readonly expiresMs?: number;
  /** Approvers at planning time, for display only. Decisions are validated against current policy. */
  readonly approvers?: readonly string[];
  /** Where to post approval requests, from policy at planning time. */
  readonly slack?: SlackTarget;
  /** `required` (number of approvals) and `allowSelf` are for display only. */
  readonly required?: number;
  readonly allowSelf?: boolean;
  /** The channels that policy allowed when the plan was made, for display only. Absent: all. */
  readonly channels?: readonly ApprovalChannel[];
  /** The commits that an approval would release, as found at planning time. Absent in local runs, removals and runs of older versions. */
  readonly unreleased?: Unreleased;
  /** Partial approvals of request `q`, as last evaluated. */
  readonly approvals?: { readonly q: number; readonly by: readonly string[]; readonly required: number };
  /** The GitHub snapshot for break-glass approval: its object key, its SHA-256 and the hash of the policy it contains. */
  readonly seen?: { readonly object: string; readonly hash: string; readonly policy?: string };
  /** First and latest failed probe of the current GitHub outage, epoch ms. */
  readonly away?: { readonly since: number; readonly last: number };
  /** The freeze that blocks request `q`, as last published. */
  readonly frozen?: Freeze & { readonly q: number };
  /** The latest approval request. `q` is its sequence number within the run. */
  readonly question?: { readonly q: number; readonly digest: string; readonly expiresAt: number };
  /** The approval consumed by the approval check (P7). `decisions` is empty if none was required. */
  readonly honoured?: {
    readonly q: number;
    readonly digest: string;
    readonly decisions: readonly Decision[];
    readonly expiresAt: number;
    readonly fence: number;
    /** The round that consumed the approval. Later rounds check its expiry again. */
    readonly round: number;
    /** An earlier round started applying, so a freeze no longer stops the run. */
    readonly begun?: true;
    /** Break-glass: GitHub could not confirm that the commit was still the latest. */
    readonly head?: 'unverified';
  };
  /** The recheck of request `q`. `holds` is set once the fresh plan has matched the approved plan. */
  readonly recheck?: { readonly q: number; readonly round: number; readonly fence: number; readonly holds?: true };
  /** Fence of the last round that applied changes, kept while a later round plans. */
  readonly appliedUnder?: number;
  /** The run appears on the dashboard. */
  readonly board?: true;
  /** Name of the Step Functions execution that handles the run's approval requests. */
  readonly execution?: string;
  /** Task tokens of the Guard and Replan states. */
  readonly guard?: TaskToken;
  readonly replan?: TaskToken;
  /** Source archives for stack lines, by commit. */
  readonly sources?: Readonly<Record<string, CommitSource>>;
  /** Scans only: see {@link AsOf}. */
  readonly asOf?: AsOf;
  /** Scans only: policy disables notifications of new drift. */
  readonly silent?: true;
  /** Drift scans cover this scope, so the run updates the scan results when it ends. */
  readonly watched?: true;
  /** Plans only: the scope whose ledger entries an apply would take over. */
  readonly predecessor?: string;
  /** The other plan's scope during a transfer, so that a retry writes its receipt and releases its lease. */
  readonly transferring?: string;
  readonly startedAt: string;
  /** When the sweep may start another round by itself (a provider's pause, a failed destroy), epoch ms. */
  readonly resumeAt?: number;
  /** When the run began to wait for a deployment, epoch ms, by approval request and awaited line. Kept across rounds. */
  readonly deployWaits?: Readonly<Record<string, number>>;
  /** For a complete run with a pending redeploy: when the sweep stops polling the build, epoch ms. */
  readonly watchUntil?: number;
  readonly version: string;
}

export interface Cursor {
  readonly at: number;
  readonly phase: LinePhase;
  /** 0 for work without a lease. */
  readonly fence: number;
}

/** A commit's source archive, or the error that prevented creating it. */
export type CommitSource = EncryptedArtifact | { readonly problem: Problem };

export const isRechecking = ({ phase, round, recheck }: Pick<Run, 'phase' | 'round' | 'recheck'>): boolean =>
  phaseTraits[phase].task === 'replan' && recheck?.round === round && recheck.holds === undefined;

/** Approval requests and dashboard checkboxes both need the lines' effects. */
export const needsEffects = ({ gated, kind }: Pick<Run, 'gated' | 'kind'>): boolean => gated === true || isScan(kind);

/** Only valid once the run has requested approval. */
export const approvalRequestOf = (run: Run): NonNullable<Run['question']> =>
  run.question as NonNullable<Run['question']>;

const latestRunFormat = 6;

/**
 * Validates a run item. A higher format makes older code refuse a run that it would misread, so the message is retried until newer code takes
 * it. 2: prune and recover (read as apply). 3: undo (read as a full prune) and merge previews (would resolve secrets). 4: scans and dashboard
 * requests (read as a full apply). 5: `undo --restore` (would delete without restoring). 6: `forget` and `move` (would delete).
 */
export function parseRun(item: Item): Run {
  assertReadableItem(
    item,
    `Item ${item.pk} ${item.sk}`,
    latestRunFormat,
    ({ id, phase, version, repository }) => isText(id) && isText(phase) && isText(version) && isPlainMap(repository),
  );
  return item as unknown as Run;
}

/** Whether the run is a `forget` or `move`, which changes only the ledger. */
export const keepsResources = ({ options }: Pick<Run, 'options'>): boolean =>
  options.forget === true || options.moveTo !== undefined;

export const isCancelled = ({ stopping }: Pick<Run, 'stopping'>): boolean => stopping?.cause === 'cancelled';

/** A control step was dead-lettered or failed permanently. */
export const hasCrashed = ({ stopping }: Pick<Run, 'stopping'>): boolean => stopping?.cause === 'died';

/** Whether the run tracks its pull request or branch, rather than a commit that a user chose (P6). */
export const followsBranch = ({ intent }: Pick<Run, 'intent'>): boolean => intent === 'follow';

/** Whether the run is an apply limited to the changes of one dashboard checkbox. */
export const isDashboardRun = ({ options }: Pick<Run, 'options'>): boolean => options.ticked !== undefined;
