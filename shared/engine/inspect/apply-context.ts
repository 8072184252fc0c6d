import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { Tenure } from '../../model/ledger/tenure.ts';
import type { Deadline } from '../../runtime/deadline.ts';
import type { InspectContext } from './inspect-context.ts';
import type { Attempt } from './parent.ts';

/** Context for applying a line while its run holds the lease. */
export interface ApplyContext extends InspectContext {
  readonly tenure: Tenure;
  readonly guard: Deadline;
  readonly ledger: LedgerLine;
  readonly attempt: Attempt;
}
