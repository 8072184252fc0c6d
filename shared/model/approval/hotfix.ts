import type { Person } from './decision.ts';

/** The gates that a hotfix can skip: the promotion order (`after`) with the rehearsal, and a closed release window. */
export type HotfixGate = 'order' | 'window';

/** An approver's request that one run skip some gates. It is stored on that run, so it reaches no other commit. */
export interface Hotfix {
  readonly person: Person;
  /** Masked user input. Escape it for display. */
  readonly reason: string;
  readonly skips: readonly HotfixGate[];
  /** For display: the environment rehearses, so `order` stands for the rehearsal alone, or for promotion too. */
  readonly rehearsal?: 'alone' | 'too';
  /** What it did skip. Set when the run starts writing. */
  readonly skipped?: readonly HotfixGate[];
  /** The authors of each earlier change that the run would release, if it had not listed them yet. */
  readonly earlierAuthors?: readonly (readonly string[])[];
  /** ISO 8601. */
  readonly at: string;
  /** Id of the command or comment, used to ignore duplicates. */
  readonly start: string;
}
