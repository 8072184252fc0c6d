/**
 * Decides when a tool job may start (P9). A job reaches its peak long after its start, so what is free now says little:
 * the gate first sets aside what the jobs that it has admitted may still take.
 */
import { totalmem } from 'node:os';
import type { Clock } from '../../../shared/ports/clock.ts';
import type { MemoryNeed } from '../../../shared/ports/tool-runner.ts';
import type { CacheStore } from '../cache/store.ts';
import { createEstimates, type Estimate } from './estimates.ts';
import { freeMemory } from './free-memory.ts';
import { type ListProcesses, type ProcessUse, processLister, treeOf } from './processes.ts';

/** What a job tells the gate. `spawned`: the process and its descendants belong to the job. */
export type JobEvent =
  | { readonly is: 'begun' }
  | { readonly is: 'spawned'; readonly pid: number }
  | { readonly is: 'ended'; readonly hasSucceeded: boolean };

/** No method throws. */
export interface MemoryGate {
  /** Sets memory aside for the job if enough is free. Safe to repeat. */
  admit(id: string, need: MemoryNeed): Promise<boolean>;
  /** Resolves once the peak of a job that has ended is stored. */
  note(id: string, event: JobEvent): Promise<void>;
  /** Measures the jobs; call it every {@link sampleMs}. Returns the refused jobs that should ask again now, each once. */
  review(): Promise<string[]>;
}

export interface Machine {
  readonly totalBytes: number;
  /** Undefined if the system does not tell. */
  freeBytes(): number | undefined;
  /** This process and its descendants. */
  readonly processes: ListProcesses;
}

export interface GateOptions {
  readonly clock: Pick<Clock, 'now'>;
  /** Keeps the jobs' peaks between runs. */
  readonly store: CacheStore;
  /** The most that this process and its descendants may use together, in bytes. */
  readonly budget?: number | undefined;
  readonly machine?: Machine;
}

interface AdmittedJob {
  readonly need: MemoryNeed;
  readonly admittedAt: number;
  readonly pids: Set<number>;
  hasBegun: boolean;
  bytes: number;
  peak: number;
  /** Processor time since `quietSince`. */
  cpuMs: number;
}

export const sampleMs = 500;
/** An admitted job that has not begun by then gives its memory back: its line may have ended, or wait for another. */
const startMs = 30_000;
/** Left to the machine's other programs. */
const spareBytes = 256 * 1024 ** 2;
/** The part of a machine that counts as Lockkeeper's where the system does not tell what is free. */
const assumedShare = 0.75;
/** Jobs that each compute for less than `cpuMs` in `ms` are waiting for something, which may be a job that has not started. */
const idle = { ms: 60_000, cpuMs: 3_000 };

const sum = (figures: readonly number[]): number => figures.reduce((total, figure) => total + figure, 0);

const thisMachine = (): Machine => ({
  totalBytes: totalmem(),
  freeBytes: freeMemory,
  processes: processLister(process.pid),
});

export function createMemoryGate({ clock, store, budget, machine = thisMachine() }: GateOptions): MemoryGate {
  const estimates = createEstimates(store);
  const admitted = new Map<string, AdmittedJob>();
  const refused = new Map<string, MemoryNeed>();
  let latest = { at: Number.NEGATIVE_INFINITY, free: 0, processes: [] as readonly ProcessUse[] };
  let sampling: Promise<void> | undefined;
  let [quietSince, areIdle] = [0, false];

  function sample(): Promise<void> {
    sampling ??= machine.processes().then((processes) => {
      sampling = undefined;
      const used = sum(processes.map(({ bytes }) => bytes));
      const free = (machine.freeBytes() ?? machine.totalBytes * assumedShare - used) - spareBytes;
      const before = new Map(latest.processes.map(({ pid, cpuMs }) => [pid, cpuMs]));
      latest = { at: clock.now(), free: Math.min(free, (budget ?? Number.POSITIVE_INFINITY) - used), processes };
      for (const job of admitted.values()) measure(job, before);
      if (latest.at - quietSince < idle.ms) return;
      watchForIdleness(processes.length > 0 && [...admitted.values()].every(({ cpuMs }) => cpuMs < idle.cpuMs));
    });
    return sampling;
  }

  /** @param before each process's time at the last sample. */
  function measure(job: AdmittedJob, before: ReadonlyMap<number, number>): void {
    const tree = treeOf(latest.processes, job.pids);
    job.bytes = sum(tree.map(({ bytes }) => bytes));
    job.peak = Math.max(job.peak, job.bytes);
    job.cpuMs += sum(tree.map(({ pid, cpuMs }) => cpuMs - (before.get(pid) ?? 0)));
    estimates.raise(job.need, job.peak);
  }

  function watchForIdleness(wereIdle: boolean): void {
    [quietSince, areIdle] = [clock.now(), wereIdle];
    for (const job of admitted.values()) job.cpuMs = 0;
  }

  const holdsMemory = ({ hasBegun, admittedAt }: AdmittedJob): boolean =>
    hasBegun || clock.now() - admittedAt < startMs;

  /** Which of the jobs can start together, in their order. A guess never keeps a job from those that idle. */
  function thatFit(candidates: Iterable<readonly [string, MemoryNeed]>): string[] {
    const figure: keyof Estimate = areIdle ? 'measured' : 'expected';
    const holders = [...admitted.values()].filter(holdsMemory);
    let room = latest.free - sum(holders.map(({ need, bytes }) => Math.max(0, estimates.of(need)[figure] - bytes)));
    const fitting: string[] = [];
    for (const [id, need] of candidates) {
      const bytes = estimates.of(need)[figure];
      if (bytes > room && holders.length + fitting.length > 0) continue;
      room -= bytes;
      fitting.push(id);
    }
    return fitting;
  }

  return {
    async admit(id, need) {
      await estimates.load(need);
      if (clock.now() - latest.at > sampleMs) await sample();
      const held = admitted.get(id);
      if (held && holdsMemory(held)) return true;
      admitted.delete(id);
      if (thatFit([[id, need]]).length === 0) {
        refused.set(id, need);
        return false;
      }
      refused.delete(id);
      admitted.set(id, {
        need,
        admittedAt: clock.now(),
        pids: new Set(),
        hasBegun: false,
        bytes: 0,
        peak: 0,
        cpuMs: 0,
      });
      watchForIdleness(false);
      return true;
    },
    async note(id, event) {
      const job = admitted.get(id);
      if (!job) return;
      job.hasBegun = true;
      if (event.is === 'spawned') job.pids.add(event.pid);
      if (event.is !== 'ended') return;
      admitted.delete(id);
      if (event.hasSucceeded && latest.processes.length > 0) await estimates.learn(job.need, job.peak);
    },
    async review() {
      if (refused.size === 0 && ![...admitted.values()].some(holdsMemory)) return [];
      await sample();
      const due = thatFit(refused);
      for (const id of due) refused.delete(id);
      return due;
    },
  };
}
