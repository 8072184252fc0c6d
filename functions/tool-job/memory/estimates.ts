/** Tells from earlier jobs how much memory a job will use at its peak. */
import type { JobWeight, MemoryNeed } from '../../../shared/ports/tool-runner.ts';
import type { CacheStore } from '../cache/store.ts';

const MiB = 1024 ** 2;

/** For a job of which nothing is known. A small root with the AWS provider peaks at about 1 GB. */
const guesses: Readonly<Record<JobWeight, number>> = {
  tiny: 128 * MiB,
  light: 256 * MiB,
  medium: 512 * MiB,
  heavy: 1024 * MiB,
};

/** Samples miss the very top, and a job also costs memory in the process that runs it. */
const withMargin = (peak: number): number => peak * 1.1 + 48 * MiB;

/** What remains of a stored peak after a run that used less. That run may just have had nothing to do. */
const fading = 0.9;

export interface Estimate {
  /** What jobs were seen to use, in bytes. */
  readonly measured: number;
  /** The same, or a guess if that is more and no job like it has finished. */
  readonly expected: number;
}

export interface Estimates {
  /** Reads what earlier runs stored. Never throws. */
  load(need: MemoryNeed): Promise<void>;
  of(need: MemoryNeed): Estimate;
  /** A running job has reached this peak. It can raise estimates, but not lower them. */
  raise(need: MemoryNeed, peak: number): void;
  /** A job has succeeded. One that failed may not have got as far as its peak. Never throws. */
  learn(need: MemoryNeed, peak: number): Promise<void>;
}

export function createEstimates(store: CacheStore): Estimates {
  const loads = new Map<string, Promise<void>>();
  /** By a need's `own` and `alike`: the peaks of earlier runs, and those of this one. */
  const [stored, seen] = [new Map<string, number>(), new Map<string, number>()];
  const finished = new Set<string>();
  const heaviest = new Map<JobWeight, number>();
  const keysOf = ({ own, alike }: MemoryNeed): string[] => [own, alike];
  const objectName = (key: string): string => `memory-${key}`;
  let writes = Promise.resolve();

  async function read(key: string): Promise<void> {
    const text = await store.get(objectName(key)).catch(() => undefined);
    if (text !== undefined && /^\d{1,15}$/.test(text)) stored.set(key, Number(text));
  }

  function raise(need: MemoryNeed, peak: number): void {
    for (const key of keysOf(need)) seen.set(key, Math.max(peak, seen.get(key) ?? 0));
    heaviest.set(need.weight, Math.max(peak, heaviest.get(need.weight) ?? 0));
  }

  async function write(key: string): Promise<void> {
    const peak = Math.ceil(Math.max(seen.get(key) ?? 0, (stored.get(key) ?? 0) * fading));
    await store.put(objectName(key), String(peak)).catch(() => undefined);
  }

  return {
    raise,
    async load(need) {
      for (const key of keysOf(need)) if (!loads.has(key)) loads.set(key, read(key));
      await Promise.all(keysOf(need).map((key) => loads.get(key)));
    },
    of(need) {
      const known = keysOf(need).find((key) => stored.has(key) || finished.has(key));
      const peak = known ? Math.max(stored.get(known) ?? 0, seen.get(known) ?? 0) : (heaviest.get(need.weight) ?? 0);
      const measured = withMargin(peak);
      const isReliable = known === need.own || (known !== undefined && !need.mayRunMore);
      return { measured, expected: isReliable ? measured : Math.max(measured, guesses[need.weight]) };
    },
    learn(need, peak) {
      const isNews = (key: string): boolean => key === need.own || !finished.has(key) || peak >= (seen.get(key) ?? 0);
      const keys = keysOf(need).filter(isNews);
      raise(need, peak);
      for (const key of keys) {
        finished.add(key);
        writes = writes.then(() => write(key));
      }
      return writes;
    },
  };
}
