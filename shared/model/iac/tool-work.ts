import type { DriftFields } from '../../drift/format/record.ts';
import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { CloudIdentities } from '../config/cloud-access.ts';
import type { Scalar } from '../config/plan.ts';
import type { SchemaRecord } from '../schema/difference.ts';
import type { PostgresError } from '../schema/postgres-error.ts';
import type { ClusterWork, Hook, HookChange, KeptObject, TakenObject } from './cluster-work.ts';
import type { KnownEdit } from './known-edit.ts';
import type { AppliedValues, StateFacts } from './state-facts.ts';
import type { Assumptions, NextState, UpstreamGaps } from './upstream.ts';

/** The name of a stack tool's program, and its key in `shared/iac/stack-tools.ts`. */
export type Tool = string;

/** A stack's location, which determines its identity and ledger entry. Contains no secrets. */
export interface StackRoot {
  /** Folder of the root module or project, relative to the repository root (`.`). */
  readonly path: string;
  /** Selects one of the folder's stacks, as a Terraform workspace does. Absent for the tool's default. */
  readonly stack?: string;
  /** For a stack in a cluster: `<namespace>/<name>`, which identifies it instead of `path`. */
  readonly name?: string;
  /** Variable files, relative to `path`. */
  readonly varFiles: readonly string[];
  /** Digest of the backend settings that select the state. Absent if the root's backend block alone selects it. */
  readonly backend?: string;
  /** For a tool that needs its stack to exist: an apply creates it if it is missing. */
  readonly creates?: true;
  /** The stack whose settings file this one uses, unless it has its own. */
  readonly configFrom?: string;
}

/** The key that identifies a stack in its repository: its folder, then its workspace and backend unless they are the default. */
export const stackKey = ({ path, name = path, stack, backend }: StackRoot): string =>
  `${name}${stack === undefined ? '' : `#${stack}`}${backend === undefined ? '' : `@${backend}`}`;

/** Whether a stack's key is `base`, with or without a backend added. */
export const matchesStackKey = (key: string, base: string): boolean => key === base || key.startsWith(`${base}@`);

/** Arguments of `-backend-config`, in order: files relative to the root, and maps of settings. */
export type BackendConfig = readonly (string | Readonly<Record<string, unknown>>)[];

/** Variables whose value is the JSON text of a list or map, each with the secrets inside it. */
export type StructuredVariables = Readonly<Record<string, { readonly secrets: readonly string[] }>>;

export const toolWarnings = ['STATE_NOT_LOCKED', 'WORKSPACE_KEPT', 'TOOL_WARNING'] as const;

/** A non-fatal problem. The message never contains tool output. */
export interface ToolWarning {
  readonly code: (typeof toolWarnings)[number];
  readonly message: string;
}

/** An encrypted bucket object and its AES-256 key in base64. Never store the key unencrypted in the bucket. */
export interface EncryptedObjectRef {
  readonly object: string;
  readonly key: string;
  /** Hex SHA-256 of the plaintext. */
  readonly sha256: string;
}

/** A list runs without a shell, and a string in `sh`. */
export type CommandText = string | readonly string[];

export interface CommandStep {
  readonly text: CommandText;
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * The input that every kind of tool job has, encrypted for the process that claimed the mailbox. The tool sees only
 * `environment` plus the job's `PATH`, `HOME` and `TMPDIR`.
 */
export interface JobWork {
  readonly format: 1;
  /** Selects the driver. */
  readonly tool: string;
  /** What the driver must do. A job with the read-only role accepts only `plan`. */
  readonly do: string;
  /** The folder that the tool runs in, relative to the repository root. */
  readonly root: { readonly path: string };
  /** The commit's files, as a gzipped tar. */
  readonly source: EncryptedObjectRef;
  /** Values of the tool's input variables or configuration keys. */
  readonly variables: Readonly<Record<string, Scalar>>;
  /** Names of the secret variables. */
  readonly secretVariables: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The job writes these to files, and adds the variables that name them to `environment`. */
  readonly identities?: CloudIdentities;
  /** Names and authenticates the job's cached downloads. Without it, nothing is cached. */
  readonly cacheKey?: string | undefined;
  /** Secrets to mask in all output. */
  readonly mask: readonly string[];
  /** After this time the job interrupts the tool and reports its progress. */
  readonly timeoutMs: number;
}

/**
 * The input of a stack's job. `plan` saves a plan, `apply` applies a saved plan, and `plan-and-apply` does both in one
 * job. `destroys` makes it a destroy of the whole stack.
 */
export interface ToolWork extends JobWork {
  readonly do: 'plan' | 'apply' | 'plan-and-apply';
  readonly destroys?: true;
  readonly tool: Tool;
  /** An exact version, such as `1.11.4`. If absent, any supported version is accepted. */
  readonly version?: string;
  readonly root: StackRoot;
  readonly structured?: StructuredVariables;
  readonly backendConfig?: BackendConfig;
  /** Set for `helm` and `kubectl`. */
  readonly cluster?: ClusterWork;
  /** The JSON of `ScopeReleases`. Absent if the line is alone in its scope, and in a removal other than a prune. */
  readonly releases?: EncryptedObjectRef;
  /** Instead of planning, return to the revision `to`, if the state is still `from`. */
  readonly restores?: { readonly to: StateVersion; readonly from: StateVersion };
  /** Runs before the tool, with only its own environment. */
  readonly setup?: CommandStep;
  /** The approved plan that a fresh one is compared with. Its generated files are used, so that `setup` need not be reproducible. */
  readonly generatedBy?: EncryptedObjectRef;
  /** Outputs that the stack must declare, and those of them that must not be null. */
  readonly outputs?: { readonly named: readonly string[]; readonly used: readonly string[] };
  /** No later job will apply this plan, so it need not be saved. */
  readonly discardsPlan?: true;
  /** A plan without other changes lists what it would save only in the state. Off where that would make the run wait. */
  readonly listsStateOnly?: true;
  /** Whether to lock the state. Drift scans do not. */
  readonly lock: boolean;
  /** Whether to check for drift. A tool whose plan reads live resources always does; others need a separate refresh. */
  readonly drift: boolean;
  /** For a tool whose plan does not read live resources: plan to revert the drift that the job finds. Without it, the job checks only before a write. */
  readonly refresh?: true;
  /** The policy's `show` patterns (`<type>#<path>`) for attributes whose values may be published. */
  readonly show: readonly string[];
  /** Render the complete diff of the plan. */
  readonly diff?: true;
  /** Return the plan's JSON, for Conftest. */
  readonly keepsJson?: true;
  /** Id and base64 key for this stack's fingerprints, derived from the installation's key. */
  readonly fingerprintKey: { readonly id: string; readonly key: string };
  /**
   * For `apply`: the approved plan and the state it was based on. For `plan-and-apply`: the changes that the fresh plan may contain; any other
   * fails the job with `not-approved`.
   */
  readonly approved?: {
    readonly plan?: EncryptedObjectRef;
    readonly state?: StateVersion;
    readonly changes: readonly StackChange[];
  };
  readonly targeting?: Targeting;
  /** For a destroy: the addresses it may delete. Any other fails the job with `not-approved`. */
  readonly only?: readonly string[];
  /** For a destroy: Lockkeeper created the stack in its backend, so the job deletes it there once it is empty. */
  readonly deletesStack?: true;
  /** The `stateId` that the engine has accepted. With any other state, a job that would write ends with `state-unexpected`. Makes the job report `observed`. */
  readonly expects?: string;
  /** For a first apply: the only addresses that it may delete. Any other was there before, and fails the job with `deletes-existing`. */
  readonly deletable?: readonly string[];
  /** The release in the cluster existed before, and this apply adopts it. */
  readonly takesOver?: true;
  /** No state is accepted yet. The job asks the engine about the one that it finds, and goes on under the limits in the answer. */
  readonly asks?: true;
  /** For `plan-and-apply`: a plan that only reverts drift ends the job with `drift-kept`. */
  readonly keepsDrift?: true;
  /** The `content` of the state as the last apply left it. */
  readonly lastSeen?: string;
  /** Edits that earlier jobs found. If this is set, a new plan reports them while they are live, and returns `edits`. */
  readonly knownEdits?: readonly KnownEdit[];
  /** Makes the job report what an apply outside Lockkeeper has changed since. */
  readonly lastApply?: LastApply;
  /** In a preview: a plan with changes returns `next`. */
  readonly describesState?: true;
  /** In a preview: what the plans of upstream stacks know. */
  readonly assumes?: Assumptions;
}

interface LastApply {
  readonly state: StateVersion;
  /** Absent if an earlier version made the apply, or the state is too large. */
  readonly values?: AppliedValues;
  /** This stack's fingerprint keys from before a rotation, in base64. */
  readonly previousKeys?: readonly string[];
  /** The job has the commit and the inputs of the last release. */
  readonly isReleased?: true;
}

export type StateLimits = Pick<ToolWork, 'expects' | 'deletable' | 'takesOver'>;

/** The addresses of `--target` and `--replace`. */
export interface Targeting {
  readonly target?: readonly string[] | undefined;
  readonly replace?: readonly string[] | undefined;
  /** The run has applied them. It replaces nothing again, and a target that it deleted may be gone. */
  readonly isApplied?: true;
}

/** Identifies the state that a plan was based on, so that a stale plan is detected before the apply. */
export interface StateVersion {
  readonly lineage: string;
  readonly serial: number;
}

/** A planned or completed action on a resource. `none` with `previousAddress` is a move. */
export type StackAction = 'none' | 'read' | 'create' | 'update' | 'delete' | 'import' | 'forget';

export interface StackChange {
  /** The resource address or URN, including the key of a deposed object. */
  readonly address: string;
  readonly type: string;
  /** In execution order, which distinguishes `['delete', 'create']` from `['create', 'delete']`. */
  readonly actions: readonly StackAction[];
  readonly previousAddress?: string;
  /** Changed attribute paths, sorted. Includes `replacePaths`. */
  readonly paths: readonly string[];
  readonly replacePaths?: readonly string[];
  /** Keyed fingerprints of the whole resource before and after. Values computed by the provider count as unknown. */
  readonly before?: Fingerprint;
  readonly after?: Fingerprint;
  /** The top-level attributes that the configuration sets to a value which is known only after the apply. */
  readonly unknown?: readonly string[];
  /** The change only reverts drift that the same plan detected. */
  readonly putsBack?: true;
  /** The server did not check this change, so it comes from comparing the rendering with the live object. */
  readonly unvalidated?: true;
  /** Attribute values that the policy allows to be published. */
  readonly shown?: readonly { readonly path: string; readonly before?: unknown; readonly after?: unknown }[];
  /** Changed attributes without a value to show: `sensitive`, `unknown` until the apply, or else not listed by policy. */
  readonly withheld?: readonly { readonly path: string; readonly sensitive?: true; readonly unknown?: true }[];
}

export interface StackOutput {
  readonly value: Scalar | null;
  readonly sensitive: boolean;
  /** `value` is the JSON text of a list or map. */
  readonly structured?: true;
  /** For a command that failed: other values that it wrote under this name before. */
  readonly earlier?: readonly string[];
}

/** The publishable part of a tool diagnostic. The full text is only in the encrypted tool output. */
export interface Diagnostic {
  readonly severity: 'error' | 'warning';
  /** Lockkeeper's classification of the error, or `failed` if unrecognized. */
  readonly kind: string;
  readonly address?: string;
  readonly path?: string;
  /** The tool's summary, if it is one of a fixed list that cannot hold a value. */
  readonly title?: string;
  /** Relative to the repository once it is in a job's outcome. */
  readonly file?: string;
  readonly line?: number;
}

export type ToolFailureCause =
  | 'state-moved' // the state changed after the plan; nothing was written
  | 'not-approved' // a fresh plan has unapproved changes or deletions; nothing was written
  | 'state-unexpected' // the engine has yet to accept this state; nothing was written
  | 'deletes-existing' // a first apply would delete resources that were there before; nothing was written
  | 'excluded' // the configuration switches the stack off; `planned` has the outputs of its state
  | 'drift-kept' // the plan would only revert drift, which `keepsDrift` forbids; nothing was written
  | 'plan-altered' // the saved plan is not the approved one
  | 'busy' // another operation holds the state lock
  | 'tool-missing'
  | 'tool-too-old'
  | 'wrong-version'
  | 'source-unusable' // missing folder, no root module, or a link out of the checkout
  | 'no-backend' // the state would be lost when the job ends
  | 'output-missing' // the stack lacks an output that the line names
  | 'target-missing' // an address of `--target` or `--replace` matches no resource
  | 'bad-credentials' // the kubeconfig is invalid or unsafe, or the cluster rejects it; nothing was written
  | 'unreachable' // the cluster does not answer; nothing was written
  | 'policy-denied' // a cluster, namespace or kind is outside the policy's limits; nothing was written
  | 'owned-by-other' // an object belongs to another release or line; nothing was written
  | 'adopt-required' // the plan imports objects, and the line may not adopt; nothing was written
  | 'nothing-to-adopt' // an `adopt` command started the run, and everything is ours already; nothing was written
  | 'drift-changed' // a field that the line sets was edited, and the run does not reconcile; nothing was written
  | 'not-ready' // applied, but an object did not become ready or go away in the line's `timeout`
  | 'init-failed'
  | 'plan-failed'
  | 'apply-failed'
  | 'not-understood' // unsupported action or unparseable output
  | 'output-too-large'
  | 'timed-out'
  | 'stopped';

export interface ToolFailure {
  readonly did: 'failed';
  readonly cause: ToolFailureCause;
  /** Written by Lockkeeper. Never contains attribute values. */
  readonly message: string;
  readonly diagnostics: readonly Diagnostic[];
  /** For `busy`: the lock's holder, creation time (ISO 8601) and id, if the tool reports them. */
  readonly lock?: { readonly who?: string; readonly since?: string; readonly id?: string; readonly operation?: string };
  /** For a partial apply: addresses of completed and remaining changes, according to the state. */
  readonly done?: readonly string[];
  readonly notDone?: readonly string[];
  /** The state that the tool could not save to its backend, gzipped and base64-encoded. Unmasked. */
  readonly unsavedState?: string;
  /** The tool was killed during its apply, and had no chance to save its state. */
  readonly killed?: true;
  /** The apply failed before its first step, and left the state as it was. */
  readonly unwritten?: true;
  /** For a command: the declared outputs that it wrote before it ended. Unmasked. */
  readonly outputs?: Readonly<Record<string, StackOutput>>;
  /** For a command with `migrations`: how far each got. Absent if that is unknown. */
  readonly migrations?: FailedMigrations;
  /** For a command: the database's error, which `message` words. */
  readonly postgres?: PostgresError;
  /** For a command with `connects_to`: the job saw no connection to that server. */
  readonly unconnected?: true;
  /** For a command: what it did to its database. */
  readonly schema?: SchemaRecord;
  /** With `assumes`: what the plan could not know. */
  readonly gaps?: UpstreamGaps;
  /** The plan would also fail once the upstream stacks are applied. */
  readonly isCertain?: true;
  /** The plan, if planning finished before the failure. */
  readonly planned?: StackPlan;
  /** For a failed plan: the resources in the state, as drift records with `fellBackFrom`. */
  readonly drift?: readonly DriftFields[];
  readonly state?: StateVersion;
}

/** Whether the state may lack some writes of a failed apply. */
export const hasUnsavedWrites = ({ unsavedState, killed, diagnostics }: ToolFailure): boolean =>
  unsavedState !== undefined || killed === true || diagnostics.some(({ kind }) => kind === 'not-recorded');

/** Keyed digests of a plan's values. Each covers one resource's address, an attribute and its value. */
export interface AttributeDigests {
  /** The values that existing resources gain, and the attributes and items that they lose. */
  readonly changed: readonly string[];
  /** Values that an unrelated change can have too: those of new resources, and those inside a list's items. */
  readonly uncertain: readonly string[];
  /** The items that a list loses while it gains as many others. */
  readonly displaced: readonly string[];
}

export interface StackPlan {
  /** The complete diff as text, masked. Only for those who may read tool output. */
  readonly diff?: string;
  /** Present with `diff`. */
  readonly attributes?: AttributeDigests;
  /** The tool's own JSON of the plan, packed and in base64. Unmasked. */
  readonly json?: string;
  readonly changes: readonly StackChange[];
  /** Drift records of every status. `drifted` and `missing` mean changed outside Lockkeeper. */
  readonly drift: readonly DriftFields[];
  /** The edits behind `drift`, and the job's `knownEdits`. Unmasked. */
  readonly edits?: readonly KnownEdit[];
  readonly state?: StateVersion;
  /** For a whole plan without changes, if the state has been written since the last apply: its values now count as applied. */
  readonly values?: AppliedValues;
  /** The saved plan, base64, and its SHA-256, hex. Absent where the tool saves none. */
  readonly saved?: { readonly bytes: string; readonly sha256: string };
  /** Outputs that are known before anything is applied. */
  readonly outputs: Readonly<Record<string, StackOutput>>;
  /** For a line in a cluster: its outputs if the plan is not applied. */
  readonly current?: Readonly<Record<string, StackOutput>>;
  readonly next?: NextState;
  /** With `assumes`: what the plan could not know. */
  readonly gaps?: UpstreamGaps;
  readonly version: string;
  /** Why the changes marked `unvalidated` are, such as "the namespace does not exist yet". */
  readonly unvalidated?: string;
  /** What the state lacks besides `changes`, such as "aws_instance.web (depends_on)". It is saved only together with a change. */
  readonly stateOnly?: readonly string[];
  readonly hooks?: readonly Hook[];
  /** The addresses of the hooks and Jobs that a rollback skips. */
  readonly notRun?: readonly string[];
  readonly hookChanges?: readonly HookChange[];
  readonly taken?: readonly TakenObject[];
  readonly kept?: readonly KeptObject[];
}

/** What a driver returns. Each kind of job adds its own fields. */
export interface JobResult {
  readonly did: string;
}

/** The result that a tool job writes to its mailbox, encrypted for the worker. */
export type JobOutcome<Result = JobResult> = {
  readonly format: 1;
  /** Masked tool output, stored encrypted for authorized users. */
  readonly toolOutput: string;
  readonly warnings?: readonly ToolWarning[];
  /** The state as the job left it. Absent if the job could not read it. */
  readonly observed?: StateFacts;
} & (Result | ToolFailure);

export type StackResult =
  | { readonly did: 'planned'; readonly plan: StackPlan }
  | {
      readonly did: 'applied';
      readonly plan?: StackPlan;
      /** The changes that were applied. */
      readonly changes: readonly StackChange[];
      /** Addresses where the result differs from the approved plan. */
      readonly differs: readonly string[];
      readonly outputs: Readonly<Record<string, StackOutput>>;
      readonly state?: StateVersion;
      /** Addresses of all resources now in the state. */
      readonly resources: readonly string[];
      readonly kept?: readonly KeptObject[];
      /** For a command: the paths of the migrations that its tool's table lacks. Absent if that is unknown. */
      readonly unrecorded?: readonly string[];
      /** The migrations that one schema's table has, and another's lacks. */
      readonly lagging?: readonly string[];
      /** The migrations that the table had before the command started. */
      readonly recordedEarlier?: readonly string[];
      readonly schema?: SchemaRecord;
    };

export type ToolOutcome = JobOutcome<StackResult>;

/** Paths of a failed command's migrations. */
export interface FailedMigrations {
  /** It left nothing of these in the database. */
  readonly notRun: readonly string[];
  /** It did not complete these, but the database may have some of their changes. */
  readonly unfinished: readonly string[];
  /** The table has these, so they are complete. */
  readonly recorded: readonly string[];
  /** The table had these before the command started. */
  readonly recordedEarlier: readonly string[];
}
