import type { Fetch } from '../http/exchange.ts';
import type { Scalar } from '../model/config/plan.ts';
import type { PrivateHost } from '../model/config/private-host.ts';
import type { DatabaseAddress } from '../model/op/database.ts';
import type { BindOp, OpRegistry } from '../model/op/op.ts';
import type { Mode } from '../model/run/mode.ts';
import type { Run } from '../model/run/run.ts';
import type { Bus } from '../ports/bus.ts';
import type { Chat } from '../ports/chat.ts';
import type { Clock } from '../ports/clock.ts';
import type { CodeHost, Repository } from '../ports/code-host.ts';
import type { Ids } from '../ports/ids.ts';
import type { Log } from '../ports/log.ts';
import type { ReadHistory } from '../ports/migration-history.ts';
import type { Objects } from '../ports/objects.ts';
import type { Queues } from '../ports/queue.ts';
import type { Roles } from '../ports/roles.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import type { Table } from '../ports/table.ts';
import type { ToolRunner } from '../ports/tool-runner.ts';
import type { Redactor } from '../redact/redactor.ts';
import type { Keys } from '../secrets/key-ring.ts';
import type { SecretSource } from '../secrets/source.ts';

/** Timeouts from the CloudFormation template, in milliseconds. */
export interface Timing {
  /** Time until a lease expires unless it is renewed, in ms. */
  readonly leaseTtl: number;
  /** The shortest lease that policy may set. Defaults to the lesser of five minutes and `leaseTtl`. */
  readonly leastLeaseTtl?: number;
  /** How far a worker's clock may be off. */
  readonly skew: number;
  /** Time-out of the function this code runs in; a claim lives five seconds longer. */
  readonly functionTimeout: number;
  /** Time-out of one request to the table. */
  readonly storeTimeout: number;
  /** Time-out of one provider request, body included. */
  readonly httpTimeout: number;
}

/** The ports that every job has. */
export interface BasePorts {
  /** The way that Lockkeeper runs. It comes from configuration, and determines whose decisions count. */
  readonly mode: Mode;
  readonly table: Table;
  readonly queues: Queues;
  readonly clock: Clock;
  readonly ids: Ids;
  readonly log: Log;
  readonly timing: Timing;
}

/** The ports of a line job, which also calls providers and handles secrets. */
export interface WorkerPorts extends BasePorts {
  readonly redactor: Redactor;
  readonly registry: OpRegistry;
  readonly bindOp: BindOp;
  /** Local and CI runs only: a `fetch` that also reaches the run's private hosts. */
  readonly fetchFor?: (run: Run) => Fetch;
  readonly keys: Keys;
  /** The state is the review role's copy, without fingerprints and ciphertexts. `keys` serve only this run. */
  readonly keyless?: true;
  /** Runs tool jobs (P9). */
  readonly tools?: ToolRunner;
  /** Reads the migration tables of a preview's parent database. */
  readonly readHistory?: ReadHistory;
  /** Providers and secrets are simulated. Tools are not run, since they would change real infrastructure. */
  readonly simulated?: true;
  readonly objects?: Objects;
  /** Assumes the AWS roles that policy names for stacks. */
  readonly roles?: Roles;
  /** Set if the state is in PostgreSQL. No line may manage that database or receive its address. */
  readonly stateDatabase?: DatabaseAddress | undefined;
  /** The host's id of the repository, in a CI job with state in PostgreSQL. */
  readonly hostRepository?: string | undefined;
  /** Sensitive outputs that this job has seen. Stored encrypted with its result so other jobs can mask them. */
  readonly sensitiveOutputs?: Map<string, Scalar>;
}

/** How notifications reach their receivers. */
export interface ReceiverNetwork {
  /** Connects only to public addresses. */
  readonly fetch: Fetch;
  /** Local and CI runs only: the `fetch` for one of an environment's private hosts. */
  readonly privateHost?: (repository: Repository, environment: string, host: PrivateHost) => Promise<Fetch>;
}

/** The ports of a control step. */
export interface Ports extends WorkerPorts {
  readonly objects: Objects;
  readonly codeHost: CodeHost;
  readonly secrets: SecretSource;
  /** Local and CI runs only: like `secrets`, but a store on one of the run's private hosts follows that entry. */
  readonly secretsFor?: (run: Run) => SecretSource;
  readonly bus: Bus;
  readonly machine: StateMachine;
  /** Absent if Slack is not available. */
  readonly chat?: Chat;
  /** Absent in a simulation, which sends no notifications. */
  readonly receivers?: ReceiverNetwork;
  /** The page of the CI job that this process runs in. */
  readonly jobUrl?: string | undefined;
  /** This CI job does not wait for events. Another job, which may have other secrets, resumes a run that does. */
  readonly resumesInOtherJob?: true;
  /** The installation's name, shown in suggested commands. */
  readonly installation?: string;
  /** The address of the installation's console, ending with a slash. Absent if it has none. */
  readonly consoleUrl?: string;
  /** Whether a repository is on the installation's allow-list. */
  readonly serves: (repository: Repository) => boolean;
  /** Reads an environment variable that a provider block refers to. */
  readonly variable?: (name: string) => string | undefined;
  /** Local runs only: the policy file of the working tree, whose rules a plan tries out. */
  readonly workingPolicy?: () => Uint8Array | undefined;
}
