/** The contract between the shared start of each line job and the kinds of line. */

import type { Problem } from '../../errors/error.ts';
import type { Effect } from '../../model/approval/effect.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { lineTraitsOf, stackOpOf } from '../../model/op/line-kind.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { nothingToAccept, nothingToAdopt } from '../inspect/overrides.ts';
import type { ApplyContext, InspectContext } from '../inspect/ownership/context.ts';
import type { EntryRemoval, LedgerReadContext, PlannedRemoval } from '../remove/removal.ts';
import type { UndoResult } from '../remove/undo-line.ts';
import type { RestoreContext, RestoreResult } from '../restore/restore-line.ts';
import type { EntryFilter } from '../restore/selection.ts';
import type { RestoredRelease } from '../stacks/restore.ts';
import type { LineDependency } from '../values/inputs.ts';
import type { RunSecrets } from '../values/run-secrets.ts';

interface Started {
  readonly line: RunLine;
  readonly secrets: RunSecrets;
  readonly needs: readonly LineDependency[];
}

/** A line with resolved inputs and a bound op. Its ledger line has not been read. */
export interface PlanJob extends Omit<InspectContext, 'line'>, Started {
  /** The references to outputs that are not known yet, in the order of the parameters. */
  readonly pending: readonly string[];
}

/** A line whose inputs are all known, under its run's lease. */
export interface ApplyJob extends Omit<ApplyContext, 'line'>, Started {
  /** This round has started the line's tool job, which must be followed to its end. */
  readonly begun: boolean;
}

/** A ledger line to destroy or roll back, under its run's lease. */
export interface UndoJob extends Omit<RestoreContext, 'mayWrite'>, Omit<Started, 'needs'>, Pick<ApplyJob, 'begun'> {
  /** Selects the releases that a rollback returns to an earlier revision. */
  readonly releases: EntryFilter;
  /** Why nothing may be deleted. Restores still run. */
  readonly blocked: Problem | undefined;
  /** Whether all the effects were approved. Undefined if the run needs no approval. */
  readonly mayWrite: ((...effects: Effect[]) => boolean) | undefined;
  /** Whether the entry's resource may stay in place. It may not if its removal was approved. */
  readonly mayLeave: EntryFilter;
}

/** What the kinds have undone so far. A `problem`, `waitsFor` or `planStale` stops the rest. */
export type Undone = UndoResult &
  RestoreResult & {
    readonly release?: RestoredRelease;
    /** What a rollback leaves applied because its tool cannot go back, each with the reason. */
    readonly stillApplied?: readonly string[];
  };

/** A ledger line whose removal is planned for approval, without a lease. */
export interface RemovalPlanJob extends LedgerReadContext, Omit<Started, 'needs'> {}

export interface LineKind<E extends Entry = Entry> {
  /** The result of a line that the run did not select, and needs only for its outputs. Undefined if `plan` finds them. */
  planUnselected(job: PlanJob): Promise<JobOutcome | undefined>;
  /** The same while the run applies. Undefined if `apply` finds them, which must then write nothing. */
  applyUnselected(job: PlanJob): Promise<JobOutcome | undefined>;
  /** Evaluates the line as `apply` would, without writing to its target. */
  plan(job: PlanJob): Promise<JobOutcome>;
  /** Like `plan`, without a lease. A kind that cannot read its target says so, and never appears to be in sync. */
  scan(job: PlanJob): Promise<JobOutcome>;
  /** Must check its effects against `line.spec.approved` before the first write. */
  apply(job: ApplyJob): Promise<JobOutcome>;
  /** Whether an `apply` that wrote nothing knows that the approved effects hold: this run read the target, or made them itself (I14). */
  isSatisfied(job: ApplyJob, ledger: LedgerLine): boolean;
  /** What removing one entry of this kind would do. Writes nothing. */
  previewRemoval(job: RemovalPlanJob, entry: E): EntryRemoval | Promise<EntryRemoval>;
  /** For a kind whose removal only its tool can plan. Undefined if `removes` selects no entry of the kind. */
  planRemoval?(job: RemovalPlanJob, removes: EntryFilter): Promise<PlannedRemoval | JobOutcome | undefined>;
  /** Removes or restores the selected entries of this kind. Every kind is called, because a line's op may have changed. A job outcome ends the job. */
  undo(job: UndoJob, undone: Undone): Promise<Undone | JobOutcome>;
}

/** Refuses `adopt` and `accept` for a line that has nothing they could apply to. Resources and releases decide once they have been read. */
export function refuseOverride(job: InspectContext): Problem | undefined {
  if (lineTraitsOf(job.op).hasObjects || stackOpOf(job.op)?.inCluster) return undefined;
  return nothingToAdopt(job, []) ?? nothingToAccept(job);
}
