import type { State } from '../backends/backend.ts';
import type { Invocation } from '../model/input.ts';
import type { HintFlags } from '../output/reader.ts';

/** The open state and the arguments of a read-only command. */
export interface View extends State, Pick<Invocation, 'run' | 'digest' | 'other' | 'full' | 'output'> {
  /** The flags to repeat in suggested commands. */
  readonly flags: HintFlags;
}
