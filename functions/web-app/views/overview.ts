import { scopeOwner } from '../../../shared/plan/scope.ts';
import { listWaitingRequests } from '../../../shared/store/approvals/waiting-requests.ts';
import { freezeText } from '../../../shared/store/freezes/active-freeze.ts';
import { listFreezes } from '../../queries/freeze-list.ts';
import type { OverviewView } from '../model/views.ts';
import { currentScans, listScans } from './drift.ts';
import { listReleases } from './environments.ts';
import { linkTo, type Page } from './page.ts';
import { searchRuns, summarizeApprovals } from './run-list.ts';
import { listLiveScopes } from './scopes.ts';
import type { SummaryCache } from './summary-cache.ts';

export async function overview(page: Page, cache: SummaryCache): Promise<OverviewView> {
  const { store, repository, project } = page;
  const current = await currentScans(page, cache);
  const [runs, approvals, scopes, scans, releases] = await Promise.all([
    searchRuns(page, ''),
    listWaitingRequests(store, repository.id, project?.isOpen).then((pending) => summarizeApprovals(page, pending)),
    listLiveScopes(page, cache),
    listScans(page, current),
    listReleases(page, cache, current),
  ]);
  const known = [
    ...(project?.environments ?? []),
    ...[...scopes, ...runs, ...approvals, ...scans].map(({ environment }) => environment),
  ];
  const freezes = await listFreezes(store, repository.id, known);
  return {
    repository: `${repository.owner}/${repository.name}`,
    releases,
    environments: [...new Set([...known, ...freezes.map(({ environment }) => environment)])].sort(),
    scopes: scopes.map((summary) => ({ ...summary, pullRequestUrl: pullRequestUrl(page, summary.scope) })),
    approvals,
    freezes: freezes.map((freeze) => ({ environment: freeze.environment, text: freezeText(freeze) })),
    scans,
    runs,
  };
}

function pullRequestUrl(page: Page, scope: string): string | undefined {
  const owner = scopeOwner(scope);
  return typeof owner === 'object' && 'pullRequest' in owner ? linkTo(page, 'pull', owner.pullRequest) : undefined;
}
