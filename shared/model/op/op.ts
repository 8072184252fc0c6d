import type { z } from 'zod';
import type { Problem } from '../../errors/error.ts';
import type { Params, ProviderBlock, ReleaseContext, Scalar } from '../config/plan.ts';
import type { BackendConfig, StackRoot, StructuredVariables, Tool } from '../iac/tool-work.ts';
import type { FieldHashes, ResolvedParams, Side } from './value.ts';

/** An action's undo request. Stored unencrypted, so it must not contain secrets. */
export interface StoredRequest {
  readonly method: string;
  readonly path: string;
  /** JSON text. */
  readonly body?: string;
  /** Name of the header that the idempotency key goes into. */
  readonly keyHeader?: string;
}

/** An op's output, available immediately or after an external event (`deploy`). */
export interface OutputSpec {
  readonly available: 'immediate' | 'external';
  readonly event?: 'deploy';
  readonly sensitive?: boolean;
  /** Returned only by the create response and never readable again. Implies `sensitive`. */
  readonly once?: boolean;
  readonly about: string;
}

/**
 * Data that an op needs to find and delete a resource without the plan file, such as paths, methods and field names. Stored unencrypted in the
 * ledger and receipts, so it must not contain secrets.
 */
export type Recall = ProviderBlock;

/** A credential variable that an adapter needs. `createAt` tells users where to create the credential. */
export interface CredentialSpec {
  readonly variable: string;
  readonly createAt?: string;
}

/** Base URL and headers for an op's requests. */
export interface Connection {
  readonly baseUrl: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** A resource as read from the provider. */
export interface LiveResource {
  /** The adapter's fully qualified name for the resource, such as `env:preview:feat/x:DATABASE_URL`. Must not contain secrets. */
  readonly key: string;
  /** The provider's id. */
  readonly id: string;
  /** Hex SHA-256 of the state that the plan controls. The engine stores only an HMAC of it. */
  readonly hash: string;
  readonly label: string;
  /** Creation time according to the provider, epoch ms. Used to recognize an interrupted create. */
  readonly createdAt?: number;
  /** Last write time according to the provider, epoch ms. Used to recognize an interrupted update of a hidden value. */
  readonly changedAt?: number;
  /** The resource was found by id but no longer matches its key. It may now be in a protected environment, so it is never deleted. */
  readonly moved?: true;
  readonly recall?: Recall;
  /** The line uses `keep`, so `hash` covers the resource's existence but not its value. */
  readonly kept?: true;
  /** The provider never returns the value: `hash` changes with every write, and `changedAt` says when. */
  readonly writeOnly?: true;
}

/** The difference between a resource's planned and live state. */
export interface ResourceChange {
  readonly key: string;
  readonly kind: 'create' | 'update' | 'unchanged';
  readonly label: string;
  /** A user asked to delete and recreate the resource. Set by the engine. */
  readonly replaces?: true;
  /** The resource's hash after the change, recorded in its intent. Absent while a value is pending. */
  readonly hash?: string;
  /** The provider hides the live value, so the op reports an update and the engine compares against the last write. */
  readonly unreadable?: true;
  readonly fields: readonly FieldChange[];
  /** Stored in the intent, to find the resource if the create response is lost. */
  readonly recall?: Recall;
}

/** One changed attribute: old and new values for display, and their hashes ({@link fieldHashes}) for approval. */
export interface FieldChange extends FieldHashes {
  readonly path: string;
  readonly before: Side;
  readonly after: Side;
}

/** A change for storage and display. Hashes are omitted because short values could be guessed from them. */
export type ShownChange = Omit<ResourceChange, 'hash' | 'unreadable' | 'fields' | 'recall' | 'kind'> & {
  /** `delete` appears only in removals. */
  readonly kind: ResourceChange['kind'] | 'delete';
  readonly fields: readonly ShownField[];
  /** The change overwrites an existing resource that is in no ledger. */
  readonly adopts?: true;
  /** For a stack resource: the operation on the tool's state, on its own or before an update. */
  readonly as?: 'import' | 'forget' | 'move';
  /** For a replacement: the new resource is created before the old one is deleted. */
  readonly createsFirst?: true;
};
export type ShownField = Omit<FieldChange, keyof FieldHashes> & { readonly forcesReplacement?: true };

export type Outputs = Readonly<Record<string, Scalar>>;

export interface Reading<L> {
  readonly resources: readonly LiveResource[];
  /** Immediate outputs available from the live state. */
  readonly outputs: Outputs;
  /** The op's own representation of live state, passed to `diff` and `apply`. */
  readonly live: L;
  /** Shown with the run; not part of the approval digest. */
  readonly warnings?: readonly Problem[];
}

/** `done: false` means that the provider is still working; the job is retried after `seconds`. */
export type Applied =
  | {
      readonly done: true;
      readonly resources: readonly LiveResource[];
      readonly created: readonly string[];
      readonly outputs: Outputs;
      readonly notes?: Readonly<Record<string, string>>;
    }
  | { readonly done: false; readonly seconds: number; readonly why: string };

/** An HTTP request, with `path` relative to the adapter's base URL. `idempotent` marks a POST or PATCH as safe to retry. */
export interface ProviderRequest<T> {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly body?: unknown;
  /** Body encoding. Default: JSON. */
  readonly encoding?: 'json' | 'form';
  /** Overrides the encoding's default content type. */
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly idempotent?: boolean;
  /** Response schema. A mismatch throws PROVIDER_RESPONSE. */
  readonly answer: z.ZodType<T>;
}

/**
 * HTTP client bound to an adapter's base URL, credential and redactor. A request other than GET starts only if its timeout ends before the
 * job's deadline (P1.2).
 * @throws LockkeeperError PROVIDER_AUTH, _NOT_FOUND, _CONFLICT, _INVALID, _TRANSIENT, _TIMEOUT, _RESPONSE, _AGAIN; LOCK_LOST if the deadline
 * has passed.
 */
export interface ProviderHttp {
  send<T>(request: ProviderRequest<T>): Promise<T>;
}

/** Context passed to an op's methods. */
export interface OpCall {
  readonly http: ProviderHttp;
  /** The provider block from the plan file. */
  readonly provider: ProviderBlock;
  /** The block resolved to the provider's own ids; part of the identity of every resource. */
  readonly identity: Readonly<Record<string, string>>;
  readonly context: ReleaseContext;
  /** Keys that this line has started to create. Treat a partly created resource with such a key as ours and not yet existing. */
  readonly begun?: ReadonlySet<string>;
  /** Set when planning an op that {@link Op.promotes}, if an earlier line writes something that needs a new build. */
  readonly redeployPlanned?: true;
  now(): number;
}

/**
 * A resource's value before it was overwritten, in a form that the op can restore. Encrypted in the ledger and never displayed. `secret` is
 * masked in all output; `form` holds non-secret attributes such as a type or target.
 */
export interface Previous {
  readonly secret: string;
  readonly form?: Readonly<Record<string, Scalar>>;
}

/** Enough of a ledger entry to find and delete its resource without the plan file. An intent has no `id`. */
export interface Remembered {
  readonly key: string;
  readonly id?: string;
  readonly recall?: Recall;
  /** For a redeploy: the provider's time of the write, epoch ms, if the response was recorded. */
  readonly changedAt?: number;
}

/** The lines of one op and provider block, before references are resolved, and facts about their run. */
export interface Preflight {
  readonly lines: readonly { readonly id: string; readonly params: Params; readonly writes?: string }[];
  /** A line of the run promotes this provider block's deployment. */
  readonly promoted: boolean;
  readonly isProtected: (environment: string) => boolean;
  /** True only if the run's branch is known not to be pushed. */
  readonly isUnpushed: () => Promise<boolean>;
}

/** A refusal blocks the line in a plan, and stops an apply before its first write. A warning is not part of the approval digest. */
export interface PreflightFinding {
  readonly line: string;
  readonly refusal?: Problem;
  readonly warning?: Problem;
}

/**
 * `deployed`: a finished build has the values. `pending`: one is running or expected. `outdated`: the deployment is older than the writes.
 * `unbuilt`: the commit's build failed or was skipped, and there is nothing to rebuild. `undeployed`: nothing was ever built that could keep old values.
 */
export type RedeployStatus = 'deployed' | 'pending' | 'outdated' | 'unbuilt' | 'undeployed';

/**
 * One operation of an adapter, and the engine's only interface to providers. `read`, `diff`, `lookup`, `awaitExternal` and `list` must not
 * write. `apply` and `destroy` must be safe to repeat.
 */
export interface Op<L = unknown> {
  readonly adapter: string;
  readonly name: string;
  /** Increment when the meaning of a key or hash changes. Stored in every ledger entry. */
  readonly version: number;
  readonly credentials: readonly CredentialSpec[];
  /** Additional credentials named by the provider block. */
  credentialsFor?(provider: ProviderBlock): readonly CredentialSpec[];
  /** The default base URL and the variable that overrides it. Omit when using `connection`. */
  readonly baseUrl?: { readonly variable: string; readonly default: string };
  /**
   * Builds the base URL and headers from the provider block. Such an op can reach only public addresses.
   * @param credential returns a credential's value, or throws PROVIDER_AUTH if it is missing.
   */
  connection?(provider: ProviderBlock, credential: (spec: CredentialSpec) => string): Connection;
  /**
   * Selects the part of the provider block that a line uses, so that other parts do not affect its identity.
   * @param variable reads a variable from the environment where Lockkeeper runs.
   * @throws LockkeeperError PLAN_INVALID if the block lacks that part.
   */
  providerFor?(block: ProviderBlock, params: Params, variable: (name: string) => string | undefined): ProviderBlock;
  /** Schema of the provider block in the plan file. */
  readonly provider: z.ZodType;
  /** Schema of the line's parameters. Wrap a field in `value(…)` to allow references. */
  readonly params: z.ZodType;
  readonly outputs: Readonly<Record<string, OutputSpec>>;
  /** Additional outputs declared by a line's parameters. */
  outputsFor?(params: Params): Readonly<Record<string, OutputSpec>>;
  /** Top-level parameters that determine resource keys. The line cannot be read while one of them is pending. */
  readonly keyParams: readonly string[];
  /** Where `params` accepts both, an unquoted `1.10` or `True` arrives as that text. Return true to get the number or boolean instead, as a JSON body needs. */
  keepsType?(param: UnquotedParam): boolean;
  /** The `live` value that `read` returns when nothing exists. Used to diff a line whose resource names are pending. */
  readonly nothingLive: L;
  /** Fills in omitted parameters. Throws PARAM_INVALID for invalid combinations that the schema cannot express. */
  defaults(params: Params, context: ReleaseContext): Params;
  /** The environment that the line's parameters target; undefined if the op has no environments. */
  writesEnvironment(params: Params, provider: Params, context: ReleaseContext): string | undefined;
  /** Resolves the provider block to ids, so that a project's name and its id give the same identity. Called once per run and block. */
  identity(call: Omit<OpCall, 'identity'>): Promise<Record<string, string>>;
  /**
   * Key of a parent object that several lines update by rewriting it whole. The engine locks the key across scopes and environments, and
   * rereads before writing. Must not contain secrets.
   */
  lockOn?(params: ResolvedParams, call: Pick<OpCall, 'provider' | 'identity' | 'context'>): string;
  read(params: ResolvedParams, call: OpCall): Promise<Reading<L>>;
  /** Compares the parameters with live state. Pure. */
  diff(params: ResolvedParams, reading: Reading<L>, context: ReleaseContext): readonly ResourceChange[];
  /**
   * Performs the creates and updates in `changes`. All values are resolved. If a resource to create already exists, throw PROVIDER_CONFLICT
   * with `details.exists = true`.
   */
  apply(params: ResolvedParams, reading: Reading<L>, changes: readonly ResourceChange[], call: OpCall): Promise<Applied>;
  /** Reads one recorded resource by id, or by key for an intent. */
  lookup(resource: Remembered, call: OpCall): Promise<LiveResource | undefined>;
  /** Deletes a resource. Must succeed if it is already gone. */
  destroy(resource: LiveResource, call: OpCall): Promise<void>;
  /** Extracts a resource's current value from `reading`; undefined if the provider hides it. Omit if the op never overwrites. Pure. */
  capture?(key: string, reading: Reading<L>, params: ResolvedParams): Previous | undefined;
  /** What `apply` writes to a resource, in the form of `capture`. Makes a `writeOnly` resource restorable. Pure. */
  captureWritten?(key: string, params: ResolvedParams): Previous | undefined;
  /** Writes back a value that `capture` returned for the same resource. Must be safe to repeat. */
  restore?(resource: LiveResource, previous: Previous, call: OpCall): Promise<void>;
  /** Returns external outputs, or undefined if they are not ready. Throws EXTERNAL_FAILED if they will never arrive. */
  awaitExternal?(params: ResolvedParams, call: OpCall): Promise<Outputs | undefined>;
  /** Set if the op's writes take effect only after a redeploy (P8). */
  readonly redeploy?: RedeployOp;
  /**
   * The redeploy group whose deployment this op releases. The line runs after that group's writes and redeploy. Its resource is a pointer
   * that always exists: it is updated without adoption and never deleted.
   */
  readonly promotes?: string;
  /** How long `apply` may keep returning `done: false`, in ms. Default: ten minutes; at most an hour. */
  readonly longestPollMs?: number;
  /** Checks lines against the provider's settings while the run is prepared. Writes nothing. */
  preflight?(preflight: Preflight, call: OpCall): Promise<readonly PreflightFinding[]>;
  /** Lists the resources that the line could manage, to detect unmanaged ones. */
  list?(params: ResolvedParams, call: OpCall): Promise<readonly LiveResource[]>;
  /** Parameters that affect `list`. A run shares one call among lines with equal values. Default: all parameters. */
  readonly listParams?: readonly string[];
  /** Generates lines that adopt these resources unchanged. Omits keys that no line can manage. Pure. */
  adopt?(keys: readonly string[]): readonly AdoptedLine[];
  /** Set if the op is a manual step. */
  readonly manual?: ManualOp;
  /** Set if the op is a one-time action. */
  readonly action?: ActionOp;
  /** Set if the op runs a Terraform, OpenTofu or Pulumi stack. */
  readonly stack?: StackOp;
}

/** An op that runs an infrastructure tool instead of sending requests. Of its provider methods, the engine uses only `identity`. */
export interface StackOp {
  /** Whether the tool refreshes live state in every plan. If false, a plan reports drift only on request. */
  readonly readsLive: boolean;
  /** Builds the stack configuration. Pending values are omitted from `variables`; such a line is not planned yet. @throws LockkeeperError PARAM_INVALID. */
  of(params: ResolvedParams): StackLine;
}

/** A stack's configuration from the plan file. */
export interface StackLine {
  readonly tool: Tool;
  /** Exact tool version. Default: the installed version. */
  readonly version?: string;
  readonly root: StackRoot;
  readonly variables: Readonly<Record<string, Scalar>>;
  /** Which of the variables are secret. */
  readonly secretVariables: readonly string[];
  readonly structured?: StructuredVariables;
  /** The line's `backend_config`, and the secrets inside it. */
  readonly backend?: { readonly config: BackendConfig; readonly secrets: readonly string[] };
}

/** Redeploys once for the writes of several lines. The ledger tracks which redeploys are due. `run` may be called again for the same writes. */
export interface RedeployOp {
  /** Names the deployment affected by the line's writes, if any, from unresolved parameters. Must not contain secrets. */
  group(params: Params, context: ReleaseContext): string | undefined;
  /**
   * Starts a deployment if the latest one for the run's commit predates the writes, by the provider's clock. Returns true if this or an
   * earlier call requested one after the writes.
   * @param written resources written since the last deployment. Some may no longer exist.
   */
  run(written: readonly Remembered[], group: string, call: OpCall): Promise<boolean>;
  /** The redeploy stays due until this returns `deployed`. Absent: until `run` returns. Writes nothing. */
  status?(written: readonly Remembered[], group: string, call: OpCall): Promise<RedeployStatus>;
  /** The deployment's external outputs. Same contract as `awaitExternal`. */
  outputs(group: string, call: OpCall): Promise<Outputs | undefined>;
}

/** A generated line that adopts the resources in `keys` unchanged. `id` is a suggestion that the caller makes unique. */
export interface AdoptedLine {
  readonly id: string;
  readonly params: Params;
  readonly keys: readonly string[];
}

/** A manual step as Markdown, with all references resolved. Must not contain secrets. */
export interface Step {
  /** A single line of text that identifies the step. */
  readonly title: string;
  readonly instructions: string;
  /** Instructions to show on destroy. If absent, destroy only removes the ledger entry. */
  readonly undo?: string;
}


/** An op that a user performs by hand. Of its resource methods, the engine uses only `diff`. */
export interface ManualOp {
  /** @throws LockkeeperError PARAM_INVALID; SECRET_IN_IDENTITY for a sensitive value anywhere. */
  step(params: ResolvedParams): Step;
  /** Whether the provider shows the step as done; undefined if the line defines no check. */
  seen?(params: ResolvedParams, call: OpCall): Promise<boolean | undefined>;
}

/**
 * An op that sends one request instead of managing a resource. The engine consults only the ledger and never calls `read`. `diff` must return
 * one change with the trigger's hash.
 */
export interface ActionOp {
  /** @param key idempotency key, stable across retries. Send it in the header that the line names, if any. */
  send(params: ResolvedParams, call: OpCall, key: string): Promise<void>;
  /** The request that a destroy sends; undefined where there is none. */
  undo(params: ResolvedParams): StoredRequest | undefined;
  sendUndo(undo: StoredRequest, call: OpCall, key: string): Promise<void>;
}

/** Finds ops; the composition root decides which exist. */
export interface OpRegistry {
  find(adapter: string, op: string): Op | undefined;
  adapters(): readonly string[];
  ops(adapter: string): readonly string[];
}

/** An unquoted number or boolean in a line's parameters. `line` and the provider `block` are not validated yet. */
export interface UnquotedParam {
  readonly path: readonly (string | number)[];
  readonly value: number | boolean;
  readonly source: string;
  readonly line: unknown;
  readonly block: unknown;
}
