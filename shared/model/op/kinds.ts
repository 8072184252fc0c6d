import type { Params, ProviderBlock, ReleaseContext, Scalar } from '../config/plan.ts';
import type { ClusterLine } from '../iac/cluster-work.ts';
import type { CommandText } from '../iac/command-work.ts';
import type { BackendConfig, CommandStep, StackRoot, StructuredVariables, Tool } from '../iac/tool-work.ts';
import type { OpCall } from './call.ts';
import type { Outputs, Remembered } from './resource.ts';
import type { ResolvedParams } from './value.ts';

/** An action's undo request. Stored unencrypted, so it must not contain secrets. */
export interface StoredRequest {
  readonly method: string;
  readonly path: string;
  /** JSON text. */
  readonly body?: string;
  /** Name of the header that the idempotency key goes into. */
  readonly keyHeader?: string;
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Set for a GraphQL request, whose variables are in `body`. */
  readonly graphql?: { readonly query: string; readonly errors_path?: string | undefined };
}

/**
 * `deployed`: a finished build has the values. `pending`: one is running or expected. `outdated`: the deployment is older than the writes.
 * `unbuilt`: the commit's build failed or was skipped, and there is nothing to rebuild. `undeployed`: nothing was ever built that could keep old values.
 */
export type RedeployStatus = 'deployed' | 'pending' | 'outdated' | 'unbuilt' | 'undeployed';

/** An op that runs an infrastructure tool instead of sending requests. Of its provider methods, the engine uses only `identity`. */
export interface StackOp {
  /** Whether the tool refreshes live state in every plan. If false, a plan reports drift only on request. */
  readonly readsLive: boolean;
  /** Its stacks are releases in a cluster: they are adopted, reconciled and restored like resources. */
  readonly inCluster?: true;
  /** The parameters whose secrets are credentials, such as `kubeconfig`. A read-only stand-in for one does not change the plan. */
  readonly credentialParams?: readonly string[];
  /** Its tool takes the environment's `<prefix><name>` as the stack's variable `name`. */
  readonly variablePrefix?: string;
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
  readonly cluster?: ClusterLine;
  /** The line's `setup` and `setup_env`, and the secrets among those. */
  readonly setup?: CommandStep & { readonly secrets: readonly string[] };
}

/** Redeploys once for the writes of several lines. The ledger tracks which redeploys are due. `run` may be called again for the same writes. */
export interface RedeployOp {
  /** Ops of one adapter that give the same name share a redeploy, so each must accept the others' resources. Default: the op's name. */
  readonly name?: string;
  /** The provider tells GitHub when a deployment ends. Otherwise a preview's address is polled for more often. */
  readonly announced?: true;
  /** Names the deployment affected by the line's writes, if any, from unresolved parameters. Must not contain secrets. */
  group(params: Params, context: ReleaseContext): string | undefined;
  /** Boolean parameters that `run` needs. One is set if any line of the redeploy sets it. */
  readonly params?: readonly string[];
  /**
   * Starts a deployment if the latest one for the run's commit predates the writes, by the provider's clock. Returns true if this or an
   * earlier call requested one after the writes.
   * @param written resources written since the last deployment. Some may no longer exist.
   * @param params the values of {@link RedeployOp.params}.
   */
  run(written: readonly Remembered[], group: string, call: OpCall, params?: Params): Promise<boolean>;
  /** The redeploy stays due until this returns `deployed`. Absent: until `run` returns. Writes nothing. */
  status?(written: readonly Remembered[], group: string, call: OpCall): Promise<RedeployStatus>;
  /** The commit that the deployment serves, or is about to. A repair after a rollback builds this one. Writes nothing. */
  servedCommit?(group: string, call: OpCall): Promise<string | undefined>;
  /** The deployment's external outputs. Same contract as `awaitExternal`. */
  outputs(group: string, call: OpCall): Promise<Outputs | undefined>;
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
  /** Names the operation, for an API whose method and path do not. It becomes part of the trigger. */
  operation?(params: ResolvedParams, provider: ProviderBlock): string | undefined;
  /** @param key idempotency key, stable across retries. Send it in the header that the line names, if any. */
  send(params: ResolvedParams, call: OpCall, key: string): Promise<Outputs> | Promise<void>;
  /** The request that a destroy sends; undefined where there is none. @param outputs what `send` returned, if it has run. */
  undo(params: ResolvedParams, outputs?: Outputs): StoredRequest | undefined;
  /** `not-found` counts as undone, with a warning. */
  sendUndo(undo: StoredRequest, call: OpCall, key: string): Promise<'not-found' | undefined> | Promise<void>;
}

/** An op that runs a program from the commit in a tool job. `diff` must return one change that shows its inputs. */
export interface CommandOp {
  /** Reads the parameters that cannot hold references. Variables are in `env` and `setup_env`. */
  of(params: Params): CommandLine;
}

export interface CommandLine {
  readonly path: string;
  readonly setup?: CommandText;
  readonly run: CommandText;
  readonly destroy?: CommandText;
  readonly repeatable: boolean;
  /** Patterns relative to `path`. If absent, every new commit runs the command. */
  readonly watches?: readonly string[];
  /** Those of `watches` that hold migrations. */
  readonly migrations?: readonly string[];
  /** After a success, only a new database runs the command again. */
  readonly once?: boolean;
  /** Names of the variables that hold the only PostgreSQL servers it may connect to. */
  readonly connectsTo?: readonly string[];
}
