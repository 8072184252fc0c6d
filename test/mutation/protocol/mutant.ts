import type { Invariant } from '../../simulation/crash/coverage.ts';
import type { Edit } from '../edits.ts';

/** A removed safeguard of the run protocol. */
export interface ProtocolMutant {
  readonly name: string;
  /** Includes edits that disable any second safeguard that would hide the fault. */
  readonly edits: readonly Edit[];
  readonly breaks: Invariant;
  /** The id of a crash case or simulator scenario, or another suite that has a mutant with the same edits. */
  readonly caughtBy: { readonly case: string } | { readonly scenario: string } | { readonly suite: 'gate' | 'model' };
}
