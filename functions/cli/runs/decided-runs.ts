import { approvalRequestOf, type Run } from '../../../shared/model/run/run.ts';
import { readDecisions } from '../../../shared/store/approvals/decision.ts';
import { listPendingApprovals } from '../../../shared/store/approvals/find-request.ts';
import { findActiveFreeze } from '../../../shared/store/freezes/active-freeze.ts';
import type { Store } from '../model/session.ts';

/** Whether the person of this machine has answered the question that a run is parked at: one word is enough there, whatever policy says. */
export async function isAnswered({ table }: Pick<Store, 'table'>, run: Run): Promise<boolean> {
  return (await readDecisions(table, { ...approvalRequestOf(run), run: run.id })).length > 0;
}

/** Whether a parked run goes on as soon as its step looks: it was answered, and no freeze keeps it where it is. */
export async function isOnItsWay(store: Pick<Store, 'table' | 'clock'>, run: Run): Promise<boolean> {
  return (await isAnswered(store, run)) && !(await findActiveFreeze(store, run));
}

/** The runs of a repository that were answered, and are kept at their question. */
export async function answeredRuns(store: Store, repository: string): Promise<Run[]> {
  const open = await listPendingApprovals(store, repository);
  const answered = await Promise.all(open.map(async ({ run }) => ((await isAnswered(store, run)) ? [run] : [])));
  return answered.flat();
}
