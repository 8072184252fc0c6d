import type { Tenure } from '../lease/lease.ts';
import type { LedgerLine } from '../ledger/entry.ts';
import type { Deadline } from '../run/deadline.ts';
import type { InspectContext } from './inspecting.ts';
import type { Attempt } from './parent.ts';

/** Context for applying a line while its run holds the lease. */
export interface ApplyContext extends InspectContext {
  readonly tenure: Tenure;
  readonly guard: Deadline;
  readonly ledger: LedgerLine;
  readonly attempt: Attempt;
}
