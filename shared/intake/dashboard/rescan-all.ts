import { checkWriteAccess } from '../../approvals/authorize-requester.ts';
import type { Problem } from '../../errors/error.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { updateDashboardRequest } from '../../store/dashboard/request-store.ts';
import { readRows } from '../../store/dashboard/row-store.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { type NewScan, startScan } from '../../store/scans/start-scan.ts';

/** Handles the rescan checkbox: scans every row, and every default-branch environment that has no row yet. */
export async function rescanAll(ports: Ports, request: DashboardRequest, sk: string, repository: Repository, login: string): Promise<Problem | undefined> {
  const refused = await checkWriteAccess(ports, repository, login);
  if (refused) return refused;
  const commit = await ports.codeHost.defaultTip(repository);
  if (commit === undefined) return { code: 'NOT_FOUND', message: `Branch ${repository.defaultBranch} no longer exists.` };
  const scan = { by: 'person', slot: sk, person: login } as const;
  for (const place of await scanTargets(ports, repository)) await startScan(ports, { repository, ...place, commit, scan });
  await updateDashboardRequest(ports, request, { state: 'done' });
  return undefined;
}

async function scanTargets(ports: Ports, repository: Repository): Promise<readonly Pick<NewScan, 'plan' | 'environment'>[]> {
  const { plans } = await loadPolicy(ports, repository);
  const rows = await readRows(ports.table, repository.id);
  return plans.flatMap(({ name, path, events }) => {
    const shown = rows.filter(({ plan }) => plan === name).map(({ environment }) => environment);
    return [...new Set([...events.push, ...shown])].map((environment) => ({ plan: { name, path }, environment }));
  });
}
