import type { Random } from '../interleaving/random.ts';
import type { Simulator } from './simulator.ts';
import type { Worker } from './worker.ts';

export interface SeedState {
  readonly simulator: Simulator;
  readonly random: Random;
  readonly moves: string[];
  readonly workers: Worker[];
  /** The remaining fault budget. */
  faults: number;
  /** Commit counter, used in commit names. */
  commits: number;
  readonly heads: Map<number, string>;
}
