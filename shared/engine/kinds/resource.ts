import type { Entry } from '../../model/ledger/entry.ts';
import type { ResourceEntry } from '../../model/ledger/resource-entry.ts';
import { pendingIn } from '../../model/op/value.ts';
import { leaves } from '../../plan/resolve.ts';
import { applyResources } from '../apply/apply-resources.ts';
import { previousUndoOutcome } from '../apply/intents.ts';
import { withRenewal } from '../apply/renew-entries.ts';
import { unselectedResult } from '../inspect/dashboard-selection.ts';
import { previewResourceRemoval } from '../remove/removal.ts';
import { undoLine } from '../remove/undo-line.ts';
import { planRestore } from '../restore/evaluate.ts';
import { restoreLine } from '../restore/restore-line.ts';
import type { LineKind, PlanJob } from './line-kind.ts';
import { planResources } from './plan-resources.ts';
import { limitSize, planWithLedger, planWithPendingNames, unscannable } from './plan-result.ts';
import { isRemovalApproved } from './remove-entries.ts';
import { quietSince, readScopeActivity } from './scope-activity.ts';

/** Objects at a provider, which the op reads, writes and deletes one by one. */
export const resourceKind: LineKind<ResourceEntry> = {
  planUnselected: async ({ pending }) => (pending.length > 0 ? { result: unselectedResult } : undefined),
  applyUnselected: async () => undefined,

  async plan(job) {
    const ref = pendingInKeys(job);
    return limitSize(job, ref ? planWithPendingNames(job, ref) : await planWithLedger(job, planResources));
  },

  async scan(job) {
    const ref = pendingInKeys(job);
    if (ref) return limitSize(job, unscannable(planWithPendingNames(job, ref), ref));
    const isReadValid = quietSince(job, await readScopeActivity(job));
    return limitSize(job, await planWithLedger(job, (read) => planResources(read, isReadValid)));
  },

  apply: (job) => withRenewal(job, (noting) => applyResources(noting, job.secrets)),
  // Every apply reads the resources.
  isSatisfied: () => true,

  previewRemoval: previewResourceRemoval,
  async undo(job, undone) {
    const only = (entry: Entry): boolean => entry.kind === 'resource' && job.removes(entry);
    const isApproved =
      (await isRemovalApproved(job, only, (entry) => previewResourceRemoval(job, entry))) &&
      job.mayWrite?.(...(await planRestore(job, job.restores)).effects) !== false;
    if (!isApproved) return { ...undone, planStale: true };
    const restored = await restoreLine(job);
    const rest = { ...job, ledger: restored.ledger };
    const problem = restored.problem ?? (rest.ledger.entries.some(job.removes) ? job.blocked : undefined);
    if (problem || restored.planStale)
      return { ...undone, ...previousUndoOutcome(rest), ...restored, ...(problem && { problem }) };
    return { ...undone, ...restored, ...(await undoLine(rest, only, job.mayWrite, job.mayLeave)) };
  },
};

/** The first pending output that a resource's name depends on. */
function pendingInKeys({ op, params }: PlanJob): string | undefined {
  const inKeys = leaves(params).filter(({ path }) => op.keyParams.includes(path.split('.')[0] as string));
  return inKeys.flatMap(({ value }) => pendingIn(value))[0];
}
