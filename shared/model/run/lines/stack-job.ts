import type { JobWeight, ToolMachine } from '../../../ports/tool-runner.ts';
import type { CloudAccess } from '../../config/cloud-access.ts';
import type { ClusterLimits } from '../../config/cluster-limits.ts';
import type { EncryptedArtifact } from '../../iac/encrypted-artifact.ts';
import type { StateFacts } from '../../iac/state-facts.ts';
import type { Targeting } from '../../iac/tool-work.ts';
import type { JobRecord } from './job-record.ts';

/** What a stack's job is given, and what its result records. */

/** How a stack is connected to the other lines of its plan. */
export interface StackLinks {
  /** Stacks that its `depends_on` reaches, directly or through other lines. */
  readonly upstream: readonly string[];
  /** It is upstream of another stack. */
  readonly hasDownstream: boolean;
  /** Its outputs that other lines refer to. */
  readonly usedOutputs: readonly string[];
  /** Stacks that its code reads, and that `upstream` lacks. A run does not wait for them. */
  readonly undeclared?: readonly string[];
}

/** For `when_changed`: the digest of a stack's files and whether they ask git for the commit, or why they cannot be compared. */
export type WatchedFiles = { readonly digest: string; readonly readsCommit?: true } | { readonly reason: string };

/** What a stack's jobs load. Stacks with the same digest need about as much memory. There is none if the files do not tell. */
export interface StackPrograms {
  readonly weight: JobWeight;
  readonly digest?: string;
}

/** Tool settings for a stack line, from policy at prepare time. */
export interface StackSettings extends ToolMachine {
  /** The approved plan file. */
  readonly saved?: SavedPlanArtifact;
  readonly watched?: WatchedFiles;
  readonly programs?: StackPrograms;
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
  /** In a merge preview: the stack's variables that get no value because their secret has no stand-in, each with that secret's address. */
  readonly unset?: Readonly<Record<string, string>>;
  readonly timeLimitMs: number;
  /** Attributes whose values may be shown: `<type>#<path>`. */
  readonly show: readonly string[];
}

export interface SavedPlanArtifact extends EncryptedArtifact {
  /** The secret inputs that the plan was made with, encrypted with the long-lived key. Used only for masking. */
  readonly secrets?: string;
  /** Likewise the policy's other secrets, which the ledger never keeps. */
  readonly credentials?: string;
}

export interface StackJobRecord extends JobRecord {
  /** Path and workspace, which identify the stack in its repository. */
  readonly key: string;
  /** The saved plan, if the run requires approval. */
  readonly saved?: SavedPlanArtifact;
  /** The tool's JSON of the plan, for Conftest. Like the saved plan, it holds secrets. */
  readonly json?: EncryptedArtifact;
  /** In a preview: the `NextState` of an upstream stack, under the run's key. */
  readonly next?: EncryptedArtifact;
  /** The state that a plan job found. */
  readonly observed?: StateFacts;
  /** See {@link StateFacts.parts}. */
  readonly parts?: readonly string[];
  readonly version?: string;
}
