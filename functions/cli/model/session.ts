import type { Problem } from '../../../shared/errors/error.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { Ports } from '../../../shared/runtime/ports.ts';
import type { Store } from '../../queries/reader.ts';

/** Open state. `holds` is true if this process serves it, and false if another process or an installation does. */
export interface Session {
  readonly holds: boolean;
  readonly store: Store;
  /** When the local workers started, in epoch ms. Older active runs were interrupted. 0 for an installation. */
  readonly since: number;
  /** Set on a state that several runners share, where a process executes only the runs that it has claimed. */
  readonly runner?: Runner;
  /** Set together with `runner`. */
  readonly workers?: RunnerWorkers;
}

interface RunnerWorkers {
  /** The ports that a job of this process gets. */
  ports(): Ports;
  /** Call before serving a run. The runner then takes up no other run of that scope and environment for its sake. */
  isolate(run: string): void;
}

/** The last checks of soaks that ended during a command. */
export interface SoakEnds {
  readonly checks: readonly {
    readonly plan: string;
    readonly environment: string;
    readonly commit: string;
    readonly run: string;
    readonly outcome: NonNullable<Run['outcome']>;
  }[];
  /** For each check that failed, or that this job could not run. */
  readonly warnings: readonly Problem[];
}

export interface Runner {
  /** Executes the run's jobs in this process from now on. Returns false while another runner has the run. */
  serve(run: Run): Promise<boolean>;
}

/** A scope and environment of a repository, with all of its plans. */
export type EnvironmentScope = Pick<Run, 'environment' | 'scope'> & { readonly repository: { readonly id: string } };

/** A session that changes when this process takes over from one that has exited. */
export interface RecoverableSession {
  current(): Session;
}

/** A local run that goes on only when a command resumes it. */
export interface WaitingRun {
  readonly run: string;
  readonly intent: Run['request']['intent'];
  readonly environment: string;
  readonly scope: string;
  readonly plan: string;
  readonly reason: 'interrupted' | 'decided' | 'soak-check';
}
