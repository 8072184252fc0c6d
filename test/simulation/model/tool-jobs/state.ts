/** The model's state: one scope, one stack and two runs. */

/** `unknown`: the job received its input but left no result. */
export type JobOutcome = 'done' | 'broken off' | 'not begun' | 'unknown';

export interface Job {
  /** The run that chose the token. Read only by invariants. */
  readonly run: number;
  /** The first process to write hello. */
  readonly hello?: number | 'closed';
  readonly input?: 'work' | 'closed';
  readonly cancel?: true;
  readonly result?: 'done' | 'broken off';
  /** How many times a tool started under this token. */
  readonly began: number;
}

export interface Process {
  readonly job: number;
  /** `flying`: the start request is in flight. `answered`: the result is written. */
  readonly at: 'flying' | 'started' | 'waiting' | 'working' | 'answered' | 'gone';
  readonly stopping?: true;
}

/** The record in the ledger line. */
export interface JobRecord {
  readonly job: number;
  readonly run: number;
  /** The process that the runner returned. */
  readonly process?: number;
  readonly told?: JobOutcome;
}

/** A running function: its position in the code and the values it has read. */
export interface Worker {
  readonly at: string;
  /** True for the control step, false for a line job. */
  readonly control: boolean;
  readonly fence: number;
  /** The ledger line changed since it was read, so the next write fails. */
  readonly stale?: true;
  readonly job?: number;
  readonly process?: number;
  readonly told?: JobOutcome;
}

export interface RunState {
  /** `line`: its line's message is in the queue. */
  readonly at: 'waiting' | 'line' | 'settling' | 'done' | 'fenced out';
  readonly workers: readonly Worker[];
}

export interface State {
  readonly lease: { readonly fence: number; readonly holder: number; readonly live: boolean; readonly sealed: number };
  readonly line: { readonly fence: number; readonly rec?: JobRecord };
  readonly jobs: readonly Job[];
  readonly processes: readonly Process[];
  readonly runs: readonly RunState[];
  /** The remaining fault budget. */
  readonly left: Faults;
  /** The invariant that the last move violated. */
  readonly breaks?: string;
}

export interface Faults {
  /** Function crashes. */
  readonly deaths: number;
  /** Lease expiries. */
  readonly lapses: number;
  /** Concurrent deliveries of one line. */
  readonly doubles: number;
  /** Lost start responses. */
  readonly losses: number;
  /** Process crashes. */
  readonly crashes: number;
  /** Jobs whose deadline passes. */
  readonly deadlines: number;
}

export const initialState = (left: Faults): State => ({
  lease: { fence: 0, holder: -1, live: false, sealed: 0 },
  line: { fence: 0 },
  jobs: [],
  processes: [],
  runs: [
    { at: 'waiting', workers: [] },
    { at: 'waiting', workers: [] },
  ],
  left,
});

/** Normalizes fences relative to the lease, and drops worker fields that no longer matter. */
export function plain({ lease, line, runs, processes, ...rest }: State): State {
  const { fence } = lease;
  return {
    ...rest,
    lease: { ...lease, fence: 0, sealed: lease.sealed === fence ? 0 : -1 },
    line: { ...line, fence: line.fence - fence },
    runs: runs.map(({ at, workers }) => ({
      at,
      workers: workers.map((worker) => ({
        ...plainWorker(worker),
        fence: worker.at === 'enter' || worker.at === 'grant' ? 0 : worker.fence - fence,
      })),
    })),
    processes: processes.map(({ stopping, ...process }) =>
      stopping && process.at !== 'gone' ? { ...process, stopping } : process,
    ),
  };
}

const readsAnew: ReadonlySet<string> = new Set(['grant', 'raise', 'mark', 'enter', 'read', 'finish']);

function plainWorker({ at, control, fence, stale, job, process, told }: Worker): Worker {
  if (readsAnew.has(at)) return { at, control, fence };
  const known = { ...(job === undefined ? {} : { job }), ...(stale ? { stale } : {}), ...(told ? { told } : {}) };
  const ended = at === 'note';
  return { at, control, fence, ...known, ...(process === undefined || ended ? {} : { process }) };
}
