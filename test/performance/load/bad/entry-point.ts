import type { Random } from '../../../simulation/interleaving/random.ts';

/** The result of one bad input. */
export interface InputResult {
  /** A short category for the summary, such as a status or error code. */
  readonly answer: string;
  /** Describes the violation. Absent if the input was handled correctly. */
  readonly wrong?: string;
}

/** A place where untrusted input enters. */
export interface EntryPoint {
  readonly name: string;
  /** How many inputs it is given. */
  readonly count: number;
  /** Generates and sends one input, then checks the result. A thrown error counts as a violation. */
  readonly send: (random: Random) => Promise<InputResult>;
}
