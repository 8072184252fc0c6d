import type { Hold } from '../../approval/hold.ts';
import type { Position, Successor } from '../../promotion/position.ts';

/** A later environment, for a commit that was applied upstream. */
export interface Destination {
  readonly environment: string;
  readonly position: Position;
  /** Its release starts without anybody asking for it. */
  readonly isAutomatic: boolean;
  readonly holds: readonly Hold[];
}

/** What the chain says of a run's commit when its report is shown. Never stored. */
export interface PromotionStatus {
  /** In the run's own environment. */
  readonly here: Position;
  /** The holds on the run's own environment. */
  readonly holds: readonly Hold[];
  readonly successor?: Successor;
  readonly next: readonly Destination[];
}
