import { checkWriteAccess, identifyRequester } from '../../approvals/decisions/authorize-requester.ts';
import { type Problem, problemOf } from '../../errors/error.ts';
import type { Repository } from '../../ports/code-host.ts';
import { refuseDashboardRequest } from '../../reporting/dashboard/finish-request.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { issueItemOf } from '../../store/dashboard/issue-item.ts';
import { updateDashboardRequest } from '../../store/dashboard/request-store.ts';
import { readRows } from '../../store/dashboard/row-store.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { type NewScan, startScan } from '../../store/scans/start-scan.ts';
import { issueKey } from '../../table/keys.ts';
import { isServed } from '../requests/is-served.ts';
import { isTransientProblem } from '../requests/transient.ts';
import { resumeDashboardRequest, startRequestedRun } from './start-requested-run.ts';
import { validateDashboardRequest } from './validate-request.ts';

/** A request expires unless its run starts applying within this time. */
const dashboardRequestLifetimeMs = 3_600_000;
/** How long to retry while GitHub is unavailable. A request is never authorized without a lookup. */
const codeHostRetryMs = 600_000;

/** Authorizes a new request, then starts a run, approves a waiting run or refuses. A retry after a crash finds the run that this request already started. */
export async function processDashboardRequest(ports: Ports, request: DashboardRequest, sk: string): Promise<void> {
  // mutation-point: dashboard.join-run
  if (await resumeDashboardRequest(ports, request, sk)) return;
  const refused = await withRetryDeadline(ports, request, () => authorizeAndStart(ports, request, sk));
  if (refused) await refuseDashboardRequest(ports, request, refused);
}

async function authorizeAndStart(ports: Ports, request: DashboardRequest, sk: string): Promise<Problem | undefined> {
  const by = identifyRequester(request);
  if ('code' in by) return by;
  // mutation-point: dashboard.late-request
  if (request.late)
    return {
      code: 'TICK_STALE',
      message: 'The checkbox was selected on an outdated page, after an earlier request had finished.',
    };
  const expiresAt = Date.parse(request.at) + dashboardRequestLifetimeMs;
  if (expiresAt <= ports.clock.now())
    return {
      code: 'EXPIRED',
      message: 'The request expired because it was not processed within an hour.',
      hint: 'Select the checkbox again.',
    };
  const repository = await repositoryOf(ports, request.repository);
  if (!repository) return { code: 'NOT_FOUND', message: 'The repository was not found on GitHub.' };
  const { box } = request;
  if (box === 'rescan') return rescanAll(ports, request, sk, repository, by.login);
  const authorized = await validateDashboardRequest(ports, { ...request, box }, repository, by.login);
  if ('code' in authorized) return authorized;
  await startRequestedRun(ports, { ...request, box }, sk, { ...authorized, by: by.login, expiresAt });
  return undefined;
}

/** Rethrows transient errors so that the message is retried. After the deadline, a GitHub failure refuses the request instead. */
async function withRetryDeadline(
  ports: Pick<Ports, 'clock'>,
  request: DashboardRequest,
  attempt: () => Promise<Problem | undefined>,
): Promise<Problem | undefined> {
  try {
    return await attempt();
  } catch (error) {
    const problem = problemOf(error);
    if (!isTransientProblem(problem)) return problem;
    if (isInternalFailure(problem) || ports.clock.now() < Date.parse(request.at) + codeHostRetryMs) throw error;
    return { code: 'TICK_UNVERIFIED', message: 'GitHub was unavailable, so your permissions could not be verified.' };
  }
}

const isInternalFailure = ({ code }: Problem): boolean => code === 'INTERNAL' || code === 'STORE_UNREACHABLE';

/** Fetches the repository again, because its name or default branch may have changed. */
async function repositoryOf(ports: Ports, id: string): Promise<Repository | undefined> {
  const known = issueItemOf(await ports.table.get(issueKey(id)))?.repository;
  const found = known && (await ports.codeHost.repository(known));
  return found?.id === id && (await isServed(ports, found)) ? found : undefined;
}

/** Handles the rescan checkbox: scans every row, and every default-branch environment that has no row yet. */
async function rescanAll(
  ports: Ports,
  request: DashboardRequest,
  sk: string,
  repository: Repository,
  login: string,
): Promise<Problem | undefined> {
  const refused = await checkWriteAccess(ports, repository, login);
  if (refused) return refused;
  const commit = await ports.codeHost.defaultTip(repository);
  if (commit === undefined)
    return { code: 'NOT_FOUND', message: `Branch ${repository.defaultBranch} no longer exists.` };
  const scan = { by: 'person', slot: sk, person: login } as const;
  for (const place of await scanTargets(ports, repository))
    await startScan(ports, { repository, ...place, commit, scan });
  await updateDashboardRequest(ports, request, { state: 'done' });
  return undefined;
}

async function scanTargets(
  ports: Ports,
  repository: Repository,
): Promise<readonly Pick<NewScan, 'plan' | 'environment'>[]> {
  const { plans } = await loadPolicy(ports, repository);
  const rows = await readRows(ports.table, repository.id);
  return plans.flatMap(({ name, path, events }) => {
    const shown = rows.filter(({ plan }) => plan === name).map(({ environment }) => environment);
    return [...new Set([...events.push, ...shown])].map((environment) => ({ plan: { name, path }, environment }));
  });
}
