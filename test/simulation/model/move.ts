import type { Queued } from '../../support/ports/memory-queues.ts';
import type { Budget } from './settings.ts';
import type { ModelState } from './state.ts';

export interface Move {
  readonly actor: string;
  /** Description for traces. */
  readonly says: string;
  readonly costs?: keyof Budget;
  /** Set for deliveries, which can crash or stall. */
  readonly delivers?: Queued;
  make(stage: ModelState): Promise<void>;
}
