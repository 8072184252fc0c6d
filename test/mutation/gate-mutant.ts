import type { Edit } from './edits.ts';

/** A removed safeguard of approvals, ownership or tool jobs that an ordinary test must catch. */
export interface GateMutant {
  readonly name: string;
  readonly edits: readonly Edit[];
  /** The protocol rules or invariants it violates, if any are numbered. */
  readonly breaks?: string;
  /** The tag in the title of the test that must fail. */
  readonly test: string;
}
