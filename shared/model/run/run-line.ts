import type { Step } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import type { ToolMachine } from '../../ports/tool-runner.ts';
import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { Effect } from '../approval/effect.ts';
import type { AcceptedDrift } from '../approval/plan-document.ts';
import type { CloudAccess } from '../config/cloud-access.ts';
import type { ClusterLimits } from '../config/cluster-limits.ts';
import type { FieldParams, Params, ProviderBlock, RecipeRef, Scalar } from '../config/plan.ts';
import type { CommandsPolicy } from '../config/policy.ts';
import type { HookChange } from '../iac/cluster-work.ts';
import type { EncryptedArtifact } from '../iac/encrypted-artifact.ts';
import type { LineProgress } from '../iac/job-progress.ts';
import type { StateFacts } from '../iac/state-facts.ts';
import type { RetryHistory, ToolRecord } from '../iac/tool-record.ts';
import type { EncryptedObjectRef, Targeting } from '../iac/tool-work.ts';
import type { CommandInputs } from '../ledger/command-entry.ts';
import type { DriftItem } from '../ledger/drift.ts';
import type { HistoryCheck, RebuildRequest } from '../ledger/migration-record.ts';
import type { ShownChange } from '../op/resource.ts';
import type { LinePhase } from '../phase/phase.ts';
import type { IgnoreRule } from '../scan/ignored.ts';
import type { ScannedLine } from '../scan/scanned-line.ts';
import type { LineStatus, ManualTodo } from './report.ts';
import type { CarriedOutputs, LineRollback, Stay } from './rollback.ts';

/** The input of a line job, fixed when the run is prepared. */
export interface LineSpec {
  readonly id: string;
  /** Position in the plan. */
  readonly order: number;
  readonly adapter: string;
  readonly op: string;
  readonly params: Params;
  readonly recipe?: RecipeRef;
  /** For display: the single values of the line's own `provider`. */
  readonly override?: Readonly<Record<string, string>>;
  readonly fieldParams?: FieldParams;
  /** The parameter, usually `name`, that identifies the resource and was left to the op's default. */
  readonly defaultName?: string;
  readonly provider: ProviderBlock;
  /** The provider block resolved to ids. If absent, the worker resolves it. */
  readonly account?: Readonly<Record<string, string>>;
  /** The environment that the line writes to. */
  readonly writes?: string;
  readonly needs: readonly string[];
  /** Approved effects. Just before its first write, the line checks that its fresh effects are a subset of these. */
  readonly approved?: readonly Effect[];
  /** All approved effects of a wide stack. While this is set, `approved` has only the effect for the whole stack. */
  readonly approvedDetail?: DetailRef;
  /** With `on_failure: continue`: an earlier round finished the line or rolled it back, so this one rolls nothing back. */
  readonly noRollback?: true;
  /** Merge previews only: why the line cannot be planned before the merge. */
  readonly deferred?: string;
  /** An error from the op's preflight check or, in a removal, the reason why the line's resources must stay. */
  readonly refusal?: Problem;
  readonly warnings?: readonly Problem[];
  /** Attribute paths whose live values policy allows to be displayed. */
  readonly shows?: readonly string[];
  /** Policy's drift ignore rules for this line. */
  readonly ignores?: readonly IgnoreRule[];
  /** This line lists unmanaged resources on behalf of all lines with the same provider location. */
  readonly lists?: true;
  /** Lines that wait for this one in the present phase. */
  readonly dependants: readonly string[];
  /** The `exec` command asked for one of its outputs. */
  readonly exported?: true;
  /** Another line refers to one of this line's one-time outputs. */
  readonly givesOnce?: true;
  /** A `verify` line, which runs once in this run even if nothing has changed (P14). */
  readonly verifies?: true;
  /** Marks a synthetic line that redeploys after `lines` have written. `group` identifies the deployment target (P8). */
  readonly redeploy?: {
    readonly group: string;
    readonly lines: readonly string[];
    readonly afterRestore?: true;
    /** Builds the commit that is served, which after a rollback may not be that of the lines. */
    readonly keepsCode?: true;
  };
  /** The redeploy line that provides this line's external outputs. */
  readonly redeployedBy?: string;
  /** Redeploy lines whose outputs this line needs. */
  readonly awaits?: readonly string[];
  /** Stack lines only. `saved` is the approved plan file. */
  readonly stack?: StackSpec & { readonly saved?: SavedPlanArtifact };
  readonly links?: StackLinks;
  /** Command lines, and removals of them. */
  readonly command?: CommandSpec;
  /** Database lines only: one for each line whose migrations were rewritten. */
  readonly rebuilds?: readonly RebuildRequest[];
  /** For the removal of a command whose teardowns pass to another line: what to report. */
  readonly passed?: string;
  /** After a rollback: the commit that the line comes from, instead of the run's. */
  readonly commit?: string;
  /** A newer commit has been live for the line. Ops and cluster jobs get it under the same name. */
  readonly rollsBack?: true;
  readonly rollback?: LineRollback;
  /** Only with rules: the digest of the files that a stack or command can run, if they can be compared. */
  readonly codeFiles?: string;
}

/** A command line's settings from policy, and the digests of its files. */
export interface CommandSpec
  extends CommandsPolicy,
    Pick<CommandInputs, 'tree' | 'watched' | 'links' | 'files' | 'scripts'> {
  /** The digest of the files that `destroy` names. */
  readonly destroyFiles?: string;
  /** Ids of the database lines whose renewal runs the command again, and of those among them that `env` leads to. */
  readonly databases?: { readonly upstream: readonly string[]; readonly used: readonly string[] };
  readonly history?: HistoryCheck;
}

/** Whether the line's work, or its removal, may run in a tool job. */
export const usesToolJob = ({ stack, command }: LineSpec): boolean => (stack ?? command) !== undefined;

/** How a stack is connected to the other lines of its plan. */
interface StackLinks {
  /** Stacks that its `depends_on` reaches, directly or through other lines. */
  readonly upstream: readonly string[];
  /** It is upstream of another stack. */
  readonly hasDownstream: boolean;
  /** Its outputs that other lines refer to. */
  readonly usedOutputs: readonly string[];
}

/** For `when_changed`: the digest of a stack's files and whether they ask git for the commit, or why they cannot be compared. */
export type WatchedFiles = { readonly digest: string; readonly readsCommit?: true } | { readonly reason: string };

/** Tool settings for a stack line, from policy at prepare time. */
export interface StackSpec extends ToolMachine {
  readonly watched?: WatchedFiles;
  /** Only on the line that a partial run names. */
  readonly targeting?: Targeting;
  /** The state that the line's plan job found, carried over to the apply. */
  readonly observed?: StateFacts;
  /** That job's note on what the state lacks. An unchanged stack may get no other job. */
  readonly notSaved?: string;
  /** Environment → id of the backend that its `TF_CLI_ARGS_init` selects. Absent if no environment selects one. */
  readonly backends?: Readonly<Record<string, string>>;
  /** Plain-text environment variables. */
  readonly env: Readonly<Record<string, string>>;
  /** Variable → address of the secret that it is set to. */
  readonly secrets: Readonly<Record<string, string>>;
  /** ARNs of the IAM roles to assume for plan and apply. */
  readonly planRole?: string;
  readonly applyRole?: string;
  /** Its jobs may run in one build with those of other stacks. */
  readonly sharesBuilds?: true;
  /** The policy uses Conftest, so a plan for a protected environment keeps its JSON. */
  readonly keepsJson?: true;
  readonly clouds?: CloudAccess;
  /** The policy protects the run's environment. */
  readonly isProtected?: true;
  /** Images and replica counts are shown, besides what `show` lists. */
  readonly showsWorkloads?: true;
  /** Set for a line in a cluster. */
  readonly limits?: ClusterLimits;
  readonly rollsBack?: true;
  /** For a line in a cluster: the `ScopeReleases` that its objects can move between. */
  readonly releases?: EncryptedArtifact;
  /** In a prune: the commit of `releases`. The job gets its files, since a release is removed by name. */
  readonly releasesAt?: string;
  /** In a merge preview: the addresses of secret inputs whose real values it does not get. */
  readonly inexact?: readonly string[];
  readonly timeLimitMs: number;
  /** Attributes whose values may be shown: `<type>#<path>`. */
  readonly show: readonly string[];
}

export type { EncryptedArtifact };

/** Lists that are too long for their item, in the bucket. `bytes` is the size of their JSON. */
export interface DetailRef extends EncryptedObjectRef {
  readonly bytes: number;
}

export interface SavedPlanArtifact extends EncryptedArtifact {
  /** The secret inputs that the plan was made with, encrypted with the long-lived key. Used only for masking. */
  readonly secrets?: string;
  /** Likewise the policy's other secrets, which the ledger never keeps. */
  readonly credentials?: string;
}

export interface StackResult {
  /** Path and workspace, which identify the stack in its repository. */
  readonly key: string;
  /** The saved plan, if the run requires approval. */
  readonly saved?: SavedPlanArtifact;
  /** Masked tool output and its key. Reading it requires access to both this item and the bucket. */
  readonly toolOutput?: EncryptedObjectRef;
  /** The complete diff of the plan, under the same access rule as `toolOutput`. */
  readonly diff?: EncryptedObjectRef;
  /** The tool's JSON of the plan, for Conftest. Like the saved plan, it holds secrets. */
  readonly json?: EncryptedArtifact;
  readonly warnings?: readonly Problem[];
  /** The state that a plan job found. */
  readonly observed?: StateFacts;
  /** See {@link StateFacts.parts}. */
  readonly parts?: readonly string[];
  /** The tool's version. */
  readonly version?: string;
}

export interface LineResult {
  readonly status: LineStatus;
  readonly changes: readonly ShownChange[];
  readonly outputs: Readonly<Record<string, Scalar | null>>;
  /** Outputs that are the JSON text of a list or map. */
  readonly structured?: readonly string[];
  readonly problem?: Problem;
  readonly warnings?: readonly Problem[];
  readonly drift?: readonly DriftItem[];
  readonly waitingFor?: string;
  readonly waitingOn?: string;
  /** How many resources a removal deleted. A stack counts once. */
  readonly removed?: number;
  readonly notes?: Readonly<Record<string, string>>;
  /** What to do about `notes` and `kept`. These are shown apart from the line, so each names what it is about. */
  readonly next?: readonly Step[];
  /** A manual step. Confirmations are bound to the `shown` fingerprint. */
  readonly manual?: ManualTodo & { readonly shown: Fingerprint };
  /** Provider ids resolved by the job because the prepare step could not. */
  readonly account?: Readonly<Record<string, string>>;
  /** The awaited external event failed. Lines that need its outputs are skipped with this error. */
  readonly externalFailed?: Problem;
  /** Immediate outputs that the provider did not give. Lines that need one are blocked with its error. */
  readonly unavailable?: Readonly<Record<string, Problem>>;
  /** Fingerprints of one-time outputs, which a provider returns only on creation. */
  readonly once?: Readonly<Record<string, Fingerprint>>;
  /** Planned writes, for the plan document. */
  readonly effects?: readonly Effect[];
  /** Unchanged resources, for the plan document. */
  readonly unchangedEffects?: readonly Effect[];
  /** Only in a plan that rules judge. */
  readonly hookChanges?: readonly HookChange[];
  /** Drift that a user has accepted, by resource. */
  readonly accepted?: readonly AcceptedDrift[];
  /** Differences that policy ignores, as `key` or `key#path`. */
  readonly ignored?: readonly string[];
  /** Resources that the line declares, used to detect conflicts between lines. */
  readonly names?: readonly NamedResource[];
  /** Scans only: the state of the line's resources. */
  readonly scanned?: ScannedLine;
  /** The plan was stale. The line wrote nothing and the run replans. */
  readonly planStale?: true;
  /** Resources that a destroy or rollback left in place, with reasons. */
  readonly kept?: readonly string[];
  /** Redeploys only: the lines whose writes are being deployed. */
  readonly redeployed?: readonly string[];
  /** Redeploys only: the build has not finished. */
  readonly buildPending?: true;
  /** The preview's deployment was not ready. Its end is announced by an event, or only found by a poll. */
  readonly addressPending?: 'event' | 'poll';
  /** When the provider allows the next request, epoch ms. */
  readonly resumeAt?: number;
  readonly stack?: StackResult;
  readonly command?: CommandResult;
  /** Rollbacks only: why the line was left as it is. */
  readonly stays?: Stay;
  readonly carried?: CarriedOutputs;
  /** A wide stack's lists. While this is set, the result has only its first changes, and no effects, drift or scan. */
  readonly detail?: DetailRef;
}

interface CommandResult extends Pick<StackResult, 'toolOutput'> {
  /** The masked end of a failed command's output, if the policy shows it. Never part of a report. */
  readonly shownOutput?: EncryptedObjectRef;
  /** The key of the entry that the line continues, if the line was edited since. That entry is no orphan. */
  readonly formerKey?: string;
}

export interface NamedResource {
  /** Identity hash. */
  readonly identity: string;
  readonly label: string;
  /** The line would write to the resource. */
  readonly writes?: true;
  /** The resource is in the line's ledger. */
  readonly owns?: true;
  /** Another line manages the resource; this line uses `keep`. */
  readonly keeps?: true;
}

/** A line's result with the sensitive outputs that other lines need, or a request to retry after `later` seconds. */
export type JobOutcome =
  | { readonly result: LineResult; readonly secret?: Readonly<Record<string, Scalar>> | undefined }
  | Requeue;

export interface Requeue {
  readonly later: number;
  readonly pollingSince?: number;
  /** The error of a busy provider that gave no retry time. Backoff replaces `later`. */
  readonly busy?: string;
  /** For the result, if the deadline has passed. */
  readonly notes?: Readonly<Record<string, string>>;
  readonly next?: readonly Step[];
}

/** The item `RUN#<id>` / `LINE#<line>`. `result` is there exactly when the line is final for its round and phase. */
export interface RunLine {
  /** The scope key of an apply, so that a job can read its lease and ledger line without waiting for the run. Older versions omit it. */
  readonly scope?: string;
  readonly run: string;
  readonly spec: LineSpec;
  readonly round: number;
  readonly phase: LinePhase;
  /** Never reset between phases or rounds. */
  readonly attempt: number;
  readonly until: number;
  readonly result?: LineResult;
  /** The apply's result, kept while the line is rolled back. */
  readonly applied?: LineResult;
  /** Logs of the line's earlier jobs in this run, and of a stack's destroy or restore. `jobOutputsOf` adds the result's log. */
  readonly jobOutputs?: readonly EncryptedObjectRef[];
  /** What the line's running job has reported. */
  readonly progress?: LineProgress;
  /** Sensitive outputs, encrypted with the run's key, which is deleted when the round ends. */
  readonly sealed?: string;
  /** When a provisioning poll began, epoch ms. */
  readonly pollingSince?: number;
  /** When the line first requeued itself in this round and phase, epoch ms. */
  readonly deferredSince?: number;
  /** The end of a provider's pause that is longer than one message delay, epoch ms. */
  readonly notBefore?: number;
  /** The number of the latest message that the line queued for itself in this round and phase. */
  readonly poll?: number;
  /** The tool job that plans the line in this round and phase (P9). */
  readonly tool?: ToolRecord;
  /** Retry state after a planning tool job gave no result. `tries` repeats the count for conditional writes. */
  readonly again?: RetryHistory;
  readonly tries?: number;
  /** Who holds its tool's lock, which job found that, and how long that job took. Empty once the wait is over. */
  readonly lockWait?: { readonly holder?: string; readonly token?: string; readonly attemptMs?: number };
  /** Scans only: the stack's activity before the scan began. */
  readonly quiet?: LineActivity;
}

/** `quiet`: no run was working on the line. `mark` is compared later to detect activity in between. */
export interface LineActivity {
  readonly quiet: boolean;
  readonly mark: string;
}

/** Where the line's tool output and diff are stored, if it has any. */
export const storedToolOutput = ({ result, applied }: RunLine): Pick<StackResult, 'toolOutput' | 'diff'> | undefined =>
  [result?.stack, result?.command, applied?.stack, applied?.command].find(
    (one: Pick<StackResult, 'toolOutput' | 'diff'> | undefined) => one?.toolOutput ?? one?.diff,
  );

/** Why a rollback leaves the line as it is, once the line is planned. */
export const stayOf = ({
  spec,
  result,
}: {
  readonly spec: LineSpec;
  readonly result?: LineResult | undefined;
}): Stay | undefined => result?.stays ?? spec.rollback?.planned?.stays;

/**
 * Whether a rollback assumes that `earlier` builds what `command` deploys. A stack usually holds settings, so it counts
 * only if `--include` names one of the two.
 */
export const mayBuildFor = (earlier: LineSpec, command: LineSpec): boolean =>
  earlier.command !== undefined ||
  (earlier.stack !== undefined && [earlier, command].some(({ rollback }) => rollback?.role === 'named'));
