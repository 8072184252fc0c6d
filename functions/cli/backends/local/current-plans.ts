/** A plan may have declared a resource again while its removal waited, so the run checks the files as they are now. */

import { isRemoval } from '../../../../shared/model/run/purpose/purpose.ts';
import { keepsResources, type Run } from '../../../../shared/model/run/run.ts';
import { listPendingApprovals } from '../../../../shared/store/approvals/find-request.ts';
import { readRun, saveRun } from '../../../../shared/store/runs/run-store.ts';
import type { Store } from '../../../queries/reader.ts';
import type { Checkout } from '../../checkout/release.ts';
import type { EnvironmentScope, RecoverableSession } from '../../model/session.ts';
import { isSamePlace } from '../../runs/poll-run.ts';
import { findKnownPlans, storePlans } from './select-plan.ts';

interface Project {
  readonly cwd: string;
  readonly stateDir: string;
}

/** Returns the saved run. Leaves any run but a waiting removal alone. */
export async function withCurrentPlans(store: Store, run: Run, folder: string, project: Project): Promise<Run> {
  if (!isRemoval(run.request.intent) || keepsResources(run) || run.phase !== 'awaiting') return run;
  const known = await findKnownPlans(store, { ...run, folder }, project);
  const options = { ...run.request.options, ...(await storePlans(store, known, [run.plan])) };
  return (
    (await saveRun(store, run, { request: { purpose: run.request.purpose, options } })) ??
    withCurrentPlans(store, (await readRun(store.table, run.id)) as Run, folder, project)
  );
}

/**
 * Call before resuming the removals that wait for a freeze or window.
 * @param place on PostgreSQL, the only scope and environment whose runs the command resumes.
 */
export async function refreshBlockedRemovals(
  sessions: RecoverableSession,
  { repository, folder }: Pick<Checkout, 'repository' | 'folder'>,
  project: Project,
  place?: EnvironmentScope,
): Promise<void> {
  const { store, runner } = sessions.current();
  if (runner && !place) return;
  for (const { run } of await listPendingApprovals(store, repository.id))
    if (run.approval.freeze && (!runner || (place && isSamePlace(run, place))))
      await withCurrentPlans(store, run, folder, project);
}
