import { anyGraph } from '../../../shared/drift/format/placement.ts';
import type { ReaderContext } from '../../../shared/drift/readers/parsing/reading.ts';
import { parseShowPattern } from '../../../shared/drift/readers/parsing/show.ts';
import type { SourceTree } from '../../../shared/iac/checkout/tree.ts';
import type { StateFacts } from '../../../shared/model/iac/state-facts.ts';
import type {
  StackChange,
  StackPlan,
  StackResult,
  StateVersion,
  ToolWork,
} from '../../../shared/model/iac/tool-work.ts';
import type { JobContext, JobScope } from '../driver/driver.ts';
import type { RunTool } from '../process/run-tool.ts';

export interface StackContext extends JobScope<ToolWork> {
  /** Absolute path of the stack's folder in the checkout. */
  readonly root: string;
  /** Runs a program in `root`. */
  readonly run: RunTool;
  /** The repository's own programs, such as Terragrunt hooks, write to the tool output too. */
  readonly runsScripts?: true;
  /** Arguments with the variables that a wrapper gives to `plan`, but not to the apply of a saved plan. */
  readonly droppedVariables?: () => Promise<readonly string[]>;
}

export type ApplyResult = Omit<Extract<StackResult, { did: 'applied' }>, 'did' | 'plan'>;

/** An approved plan, or one that this job has just created. */
export interface PlanToApply {
  /** Path of the saved plan, whose hash is already verified. Absent if the tool saves no plan. */
  readonly file?: string;
  readonly changes: readonly StackChange[];
  readonly state?: StateVersion;
}

/** Runs one IaC tool. A job calls `version`, `prepare`, then `plan`, `apply` or both. Failures are thrown as `ToolFailed`. */
export interface StackDriver {
  /** Returns the version of the tool on the job's `PATH`. @throws ToolFailed `tool-missing`, `tool-too-old`, `wrong-version` */
  version(): Promise<string>;
  /**
   * Initializes providers, plugins, backend and workspace. A plan job changes nothing remote; an apply job may create the workspace.
   * @throws ToolFailed `init-failed`, `source-unusable`
   */
  prepare(approved?: PlanToApply): Promise<void>;
  /** Starts on `plan` before `readState`, if that is likely to save the read. Writes nothing remote. */
  planAhead?(): Promise<void>;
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
  /** Called instead of `apply` if this job's plan shows no write. Reports the stack as it is, and writes nothing. */
  leaveAsIs(plan: StackPlan): Promise<ApplyResult>;
  /**
   * Returns to an earlier revision, for `rollback: restore`. Called instead of `plan` and `apply`, once the state is
   * known to be `work.restores.from`.
   * @throws ToolFailed as `apply` does.
   */
  restore?(to: StateVersion): Promise<ApplyResult>;
}

/** What a stack's job needs from one tool. */
export interface StackSupport {
  open(
    job: StackContext &
      Pick<JobContext, 'home' | 'runIn' | 'load' | 'install' | 'ending' | 'path' | 'inherited' | 'observe'> & {
        readonly tree: SourceTree;
      },
  ): StackDriver;
  /** Runs before the tool is installed. @throws ToolFailed `source-unusable` */
  checkSource?(tree: SourceTree, source: string, work: ToolWork): void;
  /** The version that wrote a saved plan, if the file tells. */
  plannedWith?(file: string): unknown;
}

/** The job does not know the line's name, so records use the stack's folder as their member. The worker replaces it. */
export function readerContext({
  work,
  began,
}: StackContext): ReaderContext & { readonly key: NonNullable<ReaderContext['key']> } {
  const { id, key } = work.fingerprintKey;
  const member = work.root.stack === undefined ? work.root.path : `${work.root.path}#${work.root.stack}`;
  return {
    member,
    observedAt: began,
    show: work.show.flatMap((text) => parseShowPattern(text) ?? []),
    key: { id, key: Buffer.from(key, 'base64') },
    graph: anyGraph,
  };
}
