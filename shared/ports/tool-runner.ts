/** Selects the role that a job runs under, so that a plan job can never apply. */
export type ToolPurpose = 'plan' | 'apply';

/** `unknown`: the runner has no record of the job, which counts as ended. */
export type ToolJobState = 'queued' | 'running' | 'succeeded' | 'failed' | 'stopped' | 'timed-out' | 'unknown';

export const machineSizes = ['small', 'medium', 'large'] as const;

/** Replaces the runner's default container. A local runner ignores it. */
export interface ToolMachine {
  readonly image?: string;
  readonly size?: (typeof machineSizes)[number];
}

/** Starts one process that receives only its token and reads its instructions from its mailbox (P9). */
export interface ToolJobRequest extends ToolMachine {
  /** Unguessable idempotency token, recorded before the job starts. */
  readonly token: string;
  readonly purpose: ToolPurpose;
  /** An installation may give an environment's jobs a network of their own. */
  readonly environment?: string;
  /** The runner kills the job this long after it starts. */
  readonly timeoutMs: number;
}

export const jobWeights = ['tiny', 'light', 'medium', 'heavy'] as const;
/** How much memory to expect of a job until one like it has been measured. */
export type JobWeight = (typeof jobWeights)[number];

/** What a runner needs to estimate a job's memory. It stores the job's peak under both names. */
export interface MemoryNeed {
  readonly weight: JobWeight;
  /** The same for this job in every run. */
  readonly own: string;
  /** The same for jobs that probably need as much. */
  readonly alike: string;
  /** It may run programs that those jobs did not, as an apply runs provisioners. Their peaks cannot lower its guess. */
  readonly mayRunMore?: true | undefined;
}

/** A line of a run, by its position in the plan file. It has one job at a time. */
export interface JobLine {
  readonly run: string;
  readonly order: number;
}

/** What the runner knows about a job beyond its state. */
export interface ToolJobDetails {
  readonly state: ToolJobState;
  /** The time-out in force, which can be shorter than the requested one, and when it expires (epoch ms). */
  readonly timeout?: { readonly ms: number; readonly at: number };
  /** A sentence that names the job, its status and why it failed. Not masked. */
  readonly summary?: string;
  /** The token that it was started with. */
  readonly token?: string | undefined;
}

/**
 * Runs infrastructure tools: as a child process with the local emulator, or in CodeBuild on AWS.
 * @throws LockkeeperError STORE_UNREACHABLE if the runner is unavailable, in which case a job may still have started.
 */
export interface ToolRunner {
  /** The most jobs that one shared build takes. Absent if the runner cannot run shared builds. */
  readonly jobsPerBuild?: number | undefined;
  /**
   * Starts the job, or finds the one that this token started. Returns the runner's id of it.
   *
   * @throws LockkeeperError PROVIDER_AGAIN while the runner has no free capacity; TOOL_FAILED when waiting would not help.
   */
  start(request: ToolJobRequest): Promise<string>;
  state(job: string): Promise<ToolJobState>;
  inspect(job: string): Promise<ToolJobDetails>;
  /** Asks the job to stop; poll `state` to confirm. Does nothing if the job has ended. */
  stop(job: string): Promise<void>;
  /**
   * For a runner whose jobs share one machine: sets memory aside for the line's next job. Safe to repeat.
   * @returns why the job has to wait, as a clause. The runner wakes the line when it should ask again.
   */
  reserveMemory?(line: JobLine, need: MemoryNeed): Promise<string | undefined>;
  /** For a runner whose jobs use installed tools: a text that changes with the tool's version. */
  installedVersion?(tool: string): Promise<string>;
}
