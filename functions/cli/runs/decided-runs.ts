import { type Run, type RunWithRequest, requestKeyOf } from '../../../shared/model/run/run.ts';
import { readDecisions } from '../../../shared/store/approvals/decision.ts';
import { listPendingApprovals } from '../../../shared/store/approvals/find-request.ts';
import { findActiveFreeze } from '../../../shared/store/freezes/active-freeze.ts';
import type { Store } from '../../queries/view.ts';

/** For local runs, one decision is enough regardless of the policy. A plan that needs none counts as decided. */
export async function hasDecision({ table }: Pick<Store, 'table'>, run: RunWithRequest): Promise<boolean> {
  const { partial, request } = run.approval;
  if (partial?.q === request.q && partial.required === 0) return true;
  return (await readDecisions(table, requestKeyOf(run))).length > 0;
}

export async function isReadyToResume(store: Pick<Store, 'table' | 'clock'>, run: RunWithRequest): Promise<boolean> {
  return (await hasDecision(store, run)) && !(await findActiveFreeze(store, run));
}

/** Lists the runs that have a decision but are still in the awaiting phase. */
export async function listDecidedRuns(store: Store, repository: string): Promise<Run[]> {
  const open = await listPendingApprovals(store, repository);
  const decided = await Promise.all(open.map(async ({ run }) => ((await hasDecision(store, run)) ? [run] : [])));
  return decided.flat();
}
