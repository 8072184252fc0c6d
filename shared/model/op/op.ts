import type { z } from 'zod';
import type { Problem } from '../../errors/error.ts';
import type { CredentialSpec } from '../../http/credential.ts';
import type { Fetch } from '../../http/exchange.ts';
import type { WriteGuard } from '../../http/request.ts';
import type { AwsRoles } from '../config/aws-roles.ts';
import type { Params, ProviderBlock, ReleaseContext } from '../config/plan.ts';
import type { Access } from './access.ts';
import type { Connection, LastWrite, OpCall } from './call.ts';
import type { DatabaseOp } from './database.ts';
import type { DatabaseCopies } from './database-copy.ts';
import type { ActionOp, CommandOp, ManualOp, RedeployOp, StackOp, StoredRequest } from './kinds.ts';
import type {
  Applied,
  LiveResource,
  MarkedResource,
  OriginalComparison,
  Outputs,
  Previous,
  Reading,
  Remembered,
  ResourceChange,
  Served,
} from './resource.ts';
import type { ResolvedParams } from './value.ts';

/** An op's output, available immediately or after an external event (`deploy`). */
export interface OutputSpec {
  readonly available: 'immediate' | 'external';
  readonly event?: 'deploy';
  readonly sensitive?: boolean;
  /** Returned only by the create response and never readable again. Implies `sensitive`. */
  readonly once?: boolean;
  /** Changes when the resource's data is replaced, so that commands which depend on the line run again. */
  readonly marksReset?: boolean;
  readonly about: string;
}

/** The lines of one op and provider block, before references are resolved, and facts about their run. */
export interface Preflight {
  readonly lines: readonly {
    readonly id: string;
    readonly params: Params;
    readonly writes?: string;
    readonly override?: Params;
    /** In a rollback: this line's writes rebuild the earlier commit or `commit`, or the live one if `codeKeptBy` is set. */
    readonly rebuild?: { readonly codeKeptBy?: string; readonly commit?: string };
  }[];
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
  /** The `Authorization` header for `baseUrl`. Default: the first credential as a bearer token. */
  authorization?(credential: (spec: CredentialSpec) => string): string;
  /** The default base URL and the variable that overrides it. Omit when using `connection`. */
  readonly baseUrl?: { readonly variable: string; readonly default: string };
  /**
   * Builds the base URL and headers from the provider block. Such an op can reach only public addresses and the run's private hosts.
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
  /** Globs that all of the op's resource keys and field paths match, so that a rule which fits none gets a warning. Omit what is not fixed. */
  readonly effectForms?: { readonly addresses?: readonly string[]; readonly paths?: readonly string[] };
  /**
   * For an op whose other parameters define the requests or programs that it runs: the dotted paths of those that only hold values. To rules,
   * a change of any other is a change of code. A final `*` leaves a map's names as code.
   */
  readonly valueParams?: readonly string[];
  /** Dotted paths of parameters that become a secret, or part of one. Reports hide their values even if they are literals. */
  hiddenParams?(params: Params): readonly string[];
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
  apply(
    params: ResolvedParams,
    reading: Reading<L>,
    changes: readonly ResourceChange[],
    call: OpCall,
  ): Promise<Applied>;
  /** For a resource whose create was cancelled or failed before it was ready: why it still is not. Throws if it never will be. Writes nothing. */
  whyNotReady?(params: ResolvedParams, reading: Reading<L>, call: OpCall): Promise<string | undefined>;
  /** Reads one recorded resource by id, or by key for an intent. Undefined if it or its parent was deleted; throws if it may only be hidden. */
  lookup(resource: Remembered, call: OpCall): Promise<LiveResource | undefined>;
  /**
   * What the line's sensitive outputs give access to now; undefined if its resource does not exist. Without it, programs in
   * unprotected environments receive only those of resources that Lockkeeper created. Writes nothing.
   */
  access?(params: ResolvedParams, call: OpCall): Promise<Access | undefined>;
  /** For an op that can reach one object under several keys: what else identifies the object. Pure. */
  aliases?(resource: Remembered & { readonly account: OpCall['identity'] }, undo?: StoredRequest): Aliases;
  /** Whether the line asked to leave the resource in place, so that a removal only drops it from the ledger. */
  retains?(resource: LiveResource): boolean;
  /** Deletes a resource. Must succeed if it or its parent is already gone. */
  destroy(resource: LiveResource, call: OpCall): Promise<void>;
  /** Extracts a resource's current value from `reading`; undefined if the provider hides it. Omit if the op never overwrites. Pure. */
  capture?(key: string, reading: Reading<L>, params: ResolvedParams): Previous | undefined;
  /** What `apply` writes to a resource, in the form of `capture`. Makes a `writeOnly` resource restorable. Pure. */
  captureWritten?(key: string, params: ResolvedParams): Previous | undefined;
  /** Writes back a value that `capture` returned for the same resource. Must be safe to repeat, and succeed if the parent is gone. */
  restore?(resource: LiveResource, previous: Previous, call: OpCall): Promise<void>;
  /** For an op that captures only the line's fields: adds those of `current` that `original` lacks, and what `params` will write. At the first update, both are the same. Later, `recorded` is what the ledger has. Undefined to change nothing. Pure. */
  extendOriginal?(
    original: Previous,
    current: Previous,
    params: ResolvedParams,
    recorded?: Remembered,
  ): Previous | undefined;
  /** Reads an adopted resource before its removal, and compares it field by field. Undefined leaves the decision to its hash. */
  compareOriginal?(resource: LiveResource, original: Previous, call: OpCall): Promise<OriginalComparison | undefined>;
  /** Reads what `restore` did not bring back of an adopted resource. The text is shown, so it must hold no values. */
  whyNotRestored?(resource: LiveResource, original: Previous, call: OpCall): Promise<string | undefined>;
  /** Returns external outputs, or undefined if they are not ready. Throws EXTERNAL_FAILED if they will never arrive. */
  awaitExternal?(params: ResolvedParams, call: OpCall): Promise<Outputs | undefined>;
  /** Set if the op's writes take effect only after a redeploy (P8). */
  readonly redeploy?: RedeployOp;
  /**
   * The redeploy group whose deployment this op releases. The line runs after that group's writes and redeploy. Its resource is a pointer
   * that always exists: it is updated without adoption and never deleted.
   */
  readonly promotes?: string;
  /** For `status`: what the provider serves in place of the call's commit, in the deployment that has this recorded resource. Writes nothing. */
  served?(resource: LastWrite & { readonly key: string }, call: OpCall): Promise<Served | undefined>;
  /** Its writes put new code live, so its line should be ordered against migrations. Implied by `promotes`. */
  readonly releasesCode?: true;
  /** Its writes migrate data or a schema. Like a command, the line does not run in a rollback. */
  readonly forwardOnly?: true;
  /** How long `apply` may keep returning `done: false`, in ms. Default: ten minutes; at most an hour. */
  readonly longestPollMs?: number;
  /** Checks lines against the provider's settings while the run is prepared. Writes nothing. */
  preflight?(preflight: Preflight, call: OpCall): Promise<readonly PreflightFinding[]>;
  /** Lists the resources that the line could manage, to detect unmanaged ones. */
  list?(params: ResolvedParams, call: OpCall): Promise<readonly LiveResource[]>;
  /** Parameters that affect `list`. A run shares one call among lines with equal values. Default: all parameters. */
  readonly listParams?: readonly string[];
  /** For an op that stores `call.markFor(key)` in its create request: every resource of the account that it may delete, with its mark. */
  listMarked?(call: OpCall): Promise<readonly MarkedResource[]>;
  /** Generates lines that adopt these resources unchanged. Omits keys that no line can manage. Pure. */
  adopt?(keys: readonly string[]): readonly AdoptedLine[];
  /** What to do when a line gives a value of one preview to a resource that all previews share. */
  readonly sharedSettingHint?: string;
  /** A preview without the resource gets a shared value, and `read` warns of that. It is then also called for a line that a failure skips. */
  readonly hasFallbacks?: true;
  /** Set if the op's resources are PostgreSQL servers. */
  readonly databases?: DatabaseOp;
  /** Set if the op's account can copy a PostgreSQL server for a rehearsal. */
  readonly copies?: DatabaseCopies;
  /** Set if the op is a manual step. */
  readonly manual?: ManualOp;
  /** Set if the op is a one-time action. */
  readonly action?: ActionOp;
  /** Set if the op runs a stack tool. */
  readonly stack?: StackOp;
  /** Set if the op runs a command. */
  readonly command?: CommandOp;
}

/** Names of an object besides its key. For an action, those of the object that `undo` removes or, without it, that its request writes. */
export interface Aliases {
  /** Within one account, two resources that share one of these are one object. */
  readonly exact: readonly string[];
  /** Two that share one of these may be. */
  readonly likely: readonly string[];
  /** Its possible ids at the provider. */
  readonly ids: readonly string[];
}

/** A generated line that adopts the resources in `keys` unchanged. `id` is a suggestion that the caller makes unique. */
export interface AdoptedLine {
  readonly id: string;
  readonly params: Params;
  readonly keys: readonly string[];
}

/** Finds ops; the composition root decides which exist. */
export interface OpRegistry {
  find(adapter: string, op: string): Op | undefined;
  adapters(): readonly string[];
  ops(adapter: string): readonly string[];
  /** Why this process may not run a protected environment, if it has loaded a plugin that is not merged. */
  unmergedPlugin?(): Problem | undefined;
}

/** Every op, sorted by adapter and name. */
export const allOps = (registry: OpRegistry): readonly Op[] =>
  registry.adapters().flatMap((adapter) => registry.ops(adapter).flatMap((name) => registry.find(adapter, name) ?? []));

/** An unquoted number or boolean in a line's parameters. `line` and the provider `block` are not validated yet. */
export interface UnquotedParam {
  readonly path: readonly (string | number)[];
  readonly value: number | boolean;
  readonly source: string;
  readonly line: unknown;
  readonly block: unknown;
}

/** The roles that a call may assume, and the name of their session. */
export interface RoleGrant extends AwsRoles {
  readonly session: string;
}

/** The job-specific values needed to call an op. */
export interface Binding {
  /** Line id, for error messages. */
  readonly line: string;
  /** Credential values by variable name. */
  readonly credentials: Readonly<Record<string, string>>;
  /** Sends the requests to URLs from the plan. Default: to public addresses only. */
  readonly fetch?: Fetch | undefined;
  readonly provider: ProviderBlock;
  readonly context: ReleaseContext;
  readonly roles?: RoleGrant;
  readonly guard: WriteGuard;
}

/** Creates an op's HTTP client. Supplied by the composition root so that the engine does not import adapters. */
export type BindOp = (op: Op, binding: Binding) => Omit<OpCall, 'identity'>;

/** The op's fixed outputs plus those declared by the line's parameters. */
export const declaredOutputs = (
  op: Pick<Op, 'outputs' | 'outputsFor'>,
  params: Params,
): Readonly<Record<string, OutputSpec>> =>
  op.outputsFor === undefined ? op.outputs : { ...op.outputs, ...op.outputsFor(params) };
