import type { StackEntry } from '../../model/ledger/stack-entry.ts';
import type { StackOp } from '../../model/op/kinds.ts';
import { asKind } from '../../model/op/line-kind.ts';
import { isRollingBack } from '../../model/phase/phase.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { previousUndoOutcome } from '../apply/intents.ts';
import { applyStack } from '../stacks/apply.ts';
import { applyInCluster } from '../stacks/apply-in-cluster.ts';
import { unknownVariables } from '../stacks/assumptions.ts';
import { planStack, waitingStack } from '../stacks/plan.ts';
import { planStackRemoval } from '../stacks/plan-undo.ts';
import { readUnselectedStack } from '../stacks/read-only.ts';
import { restoreRelease } from '../stacks/restore.ts';
import { keptStacks, undoStacks } from '../stacks/undo.ts';
import type { LineKind, PlanJob } from './line-kind.ts';
import { planWithLedger, unknownStackOutputs, unscannable, waitOf } from './plan-result.ts';
import { initialScopeActivity, quietSince } from './scope-activity.ts';

const stackOf = ({ op }: Pick<PlanJob, 'op'>): StackOp => asKind('stack', op).stack;

/** A root, stack or release, which a tool plans and applies as a whole. */
export const stackKind: LineKind<StackEntry> = {
  planUnselected: (job) => readUnselectedStack(job, stackOf(job)),
  applyUnselected: (job) => readUnselectedStack(job, stackOf(job)),

  async plan(job) {
    const waiting = takesUnknownInputs(job) ? undefined : await whileWaiting(job);
    return waiting ?? planWithLedger(job, (read) => planStack(read, stackOf(job)));
  },

  async scan(job) {
    const waiting = await whileWaiting(job);
    if (waiting) return unscannable(waiting);
    const isReadValid = quietSince(job, await initialScopeActivity(job));
    return planWithLedger(job, (read) => planStack(read, stackOf(job), isReadValid));
  },

  apply: (job) => (stackOf(job).inCluster ? applyInCluster : applyStack)(job, stackOf(job), job.begun),
  // The ledger records each job that may write before it starts.
  isSatisfied: ({ run }, { external }) => external?.run === run.id,

  previewRemoval: () => ({}),
  planRemoval: planStackRemoval,
  async undo(job, undone) {
    const isRollback = isRollingBack(job.run);
    if (job.blocked && !isRollback) return undone;
    const done = await (isRollback ? restoreRelease(job, job.releases) : undoStacks(job, job.removes));
    if (!('ledger' in done)) return done;
    const { ledger } = done;
    const stillApplied = keptStacks(job.ledger, (entry) => job.removes(entry) && !job.releases(entry));
    return { ...undone, ...previousUndoOutcome({ ...job, ledger }), ledger, release: done, stillApplied };
  },
};

/** A preview can plan a stack whose variables wait for the outputs of other stacks. */
const takesUnknownInputs = (job: PlanJob): boolean =>
  traitsOf(job.run).assumesOutputs &&
  unknownStackOutputs(job).length === job.pending.length &&
  unknownVariables(job, stackOf(job).of(job.params).tool) !== undefined;

async function whileWaiting(job: PlanJob): Promise<JobOutcome | undefined> {
  const [ref] = job.pending;
  if (ref === undefined) return undefined;
  return { result: { ...(await waitingStack(job, stackOf(job), job.pending)), ...waitOf(ref) } };
}
