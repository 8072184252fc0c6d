import type { Step } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import type { HeldLease, LedgerLine } from '../../../model/ledger/entry.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import type { ResourceEntry } from '../../../model/ledger/resource-entry.ts';
import type { OpCall } from '../../../model/op/call.ts';
import type { Op } from '../../../model/op/op.ts';
import type { LiveResource, Reading, ResourceChange } from '../../../model/op/resource.ts';
import type { ResolvedParams } from '../../../model/op/value.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import type { Run } from '../../../model/run/run.ts';
import type { Deadline } from '../../../runtime/deadline.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import type { Holder } from '../../../store/lease/claim.ts';
import type { Peer } from '../../../store/lease/uses.ts';
import type { Override } from '../../../store/overrides/override.ts';
import type { Verdict } from './evaluate-resource.ts';
import type { OwnershipState } from './ownership.ts';
import type { Attempt } from './parent.ts';

/** One resource of a line: its planned change, live state, ownership and verdict. */
export interface EvaluatedResource {
  readonly change: ResourceChange;
  readonly identity: Identity;
  readonly live: LiveResource | undefined;
  readonly ownership: OwnershipState<ResourceEntry>;
  readonly verdict: Verdict;
  /** The answer to the line's rebuild requests. */
  readonly rebuild?:
    | KeptDatabase
    | { readonly is: 'needless' }
    | { readonly is: 'due'; readonly why: string; readonly parentUnread?: string };
  /** The other scopes that use a resource which the line is about to change. */
  readonly users?: readonly Peer[];
  /** The previews that say they hold a resource which is new to production's side of the store (P16). */
  readonly previews?: readonly Holder[];
}

export interface Inspection {
  readonly reading: Reading<unknown>;
  readonly resources: readonly EvaluatedResource[];
  /** The first refusal, which blocks the whole line. */
  readonly refusal?: Problem;
  /** Overrides that affected the verdicts: a drift acceptance (`accepted`) or an adoption override (`lift`). */
  readonly accepted?: Override;
  readonly lift?: Override;
}

export interface InspectContext {
  readonly ports: WorkerPorts;
  readonly run: Run;
  readonly scope: string;
  readonly line: Pick<RunLine, 'spec'>;
  readonly op: Op;
  readonly call: OpCall;
  readonly params: ResolvedParams;
  readonly ledger: LedgerLine | undefined;
  /** The shared object that contains the line's resources ({@link Op.lockOn}). */
  readonly parent?: string | undefined;
}

/** Context for applying a line while its run holds the lease. */
export interface ApplyContext extends InspectContext {
  readonly lease: HeldLease;
  readonly guard: Deadline;
  readonly ledger: LedgerLine;
  readonly attempt: Attempt;
  /** Keys of the resources that this attempt has claimed, and that no preview is writing (P16). */
  readonly cleared?: readonly string[];
}

/** What an op reads where none of its resources exist. */
export const emptyReading = (op: Op): Reading<unknown> => ({ resources: [], outputs: {}, live: op.nothingLive });

/** Why a database is not rebuilt. `why` follows "because". */
export interface KeptDatabase {
  readonly is: 'kept';
  readonly why: string;
  readonly next?: readonly Step[];
}
