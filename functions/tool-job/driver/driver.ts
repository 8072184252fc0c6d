import type { StateFacts } from '../../../shared/model/iac/state-facts.ts';
import type {
  StackChange,
  StackOutput,
  StackPlan,
  StateVersion,
  ToolWarning,
  ToolWork,
} from '../../../shared/model/iac/tool-work.ts';
import type { DownloadCache } from '../cache/download-cache.ts';
import type { ToolLog } from '../diagnostics/tool-log.ts';
import type { RunTool } from '../process/run-tool.ts';

/** The folders and services available to a driver during one job. */
export interface DriverContext {
  readonly work: ToolWork;
  /** Absolute path of the job's private checkout. */
  readonly source: string;
  /** Absolute path of the stack's folder in the checkout. */
  readonly root: string;
  /** Private folder (mode 0700) outside the checkout, for variable files and saved plans. */
  readonly folder: string;
  /** Whether local files outlive the job. In CodeBuild they do not. */
  readonly machine: 'persistent' | 'temporary';
  /** Runs a program in `root` with `work.environment` instead of Lockkeeper's environment. Stops it on cancellation or timeout. */
  readonly run: RunTool;
  /** When the job began, RFC 3339. */
  readonly began: string;
  readonly sleep: (ms: number) => Promise<void>;
  /** Collects tool output and masks secrets in it. */
  readonly log: ToolLog;
  readonly cache?: DownloadCache | undefined;
  /** Adds a warning to the run's report. */
  readonly warn: (warning: ToolWarning) => void;
}

export interface ApplyResult {
  readonly changes: readonly StackChange[];
  readonly differs: readonly string[];
  readonly outputs: Readonly<Record<string, StackOutput>>;
  readonly state?: StateVersion;
  readonly resources: readonly string[];
}

/** An approved plan, or one that this job has just created. */
export interface PlanToApply {
  /** Path of the saved plan, whose hash is already verified. Absent if the tool saves no plan. */
  readonly file?: string;
  readonly changes: readonly StackChange[];
  readonly state?: StateVersion;
}

/** Runs one IaC tool. A job calls `version`, `prepare`, then `plan`, `apply` or both. Failures are thrown as `ToolFailed`. */
export interface ToolDriver {
  /** Returns the version of the tool on the job's `PATH`. @throws ToolFailed `tool-missing`, `tool-too-old`, `wrong-version` */
  version(): Promise<string>;
  /**
   * Initializes providers, plugins, backend and workspace. A plan job changes nothing remote; an apply job may create the workspace.
   * @throws ToolFailed `init-failed`, `source-unusable`
   */
  prepare(approved?: PlanToApply): Promise<void>;
  /** Reads the state's location, lineage and resources. Undefined if reading it fails, or failed when the apply ended. */
  readState(): Promise<StateFacts | undefined>;
  /** Removes what `prepare` created in the backend, when the job ends without a plan. */
  discard?(): Promise<void>;
  /**
   * Plans an apply, or a destroy if `work.destroys` is set, and saves the plan if the tool supports that.
   * @throws ToolFailed `plan-failed`, `busy`, `not-understood`, `output-too-large`, `timed-out`, `stopped`
   */
  plan(version: string): Promise<StackPlan>;
  /**
   * Applies exactly the given plan, unless the state has changed since planning.
   * @throws ToolFailed `state-moved`, `busy`; or `apply-failed`, `timed-out`, `stopped`, which list the completed and remaining changes.
   */
  apply(plan: PlanToApply): Promise<ApplyResult>;
}

export type DriverFactory = (job: DriverContext) => ToolDriver;
