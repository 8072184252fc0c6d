import { listPendingApprovals, type PendingApproval } from '../../../../shared/store/approvals/find-request.ts';
import { freezeText } from '../../../../shared/store/freezes/active-freeze.ts';
import { latestRuns } from '../../../../shared/store/runs/latest-runs.ts';
import type { State } from '../../backends/backend.ts';
import { toListedApproval } from '../../output/approval-list.ts';
import { listFreezes } from '../../output/freeze-list.ts';
import type { OverviewView } from '../views.ts';
import { runSummary } from './display.ts';
import { listScans } from './drift.ts';
import { listLiveScopes } from './scopes.ts';
import type { SummaryCache } from './summary-cache.ts';

export async function overview(state: State, declared: readonly string[], cache: SummaryCache): Promise<OverviewView> {
  const { store, repository } = state;
  const [runs, pending, scopes, scans] = await Promise.all([
    latestRuns(store, repository.id),
    listPendingApprovals(store, repository.id),
    listLiveScopes(state, cache),
    listScans(state, cache),
  ]);
  const approvals = pending.map(approvalSummary);
  const known = [...declared, ...[...scopes, ...runs, ...approvals, ...scans].map(({ environment }) => environment)];
  const freezes = await listFreezes(store, repository.id, known);
  return {
    repository: `${repository.owner}/${repository.name}`,
    environments: [...new Set([...known, ...freezes.map(({ environment }) => environment)])].sort(),
    scopes,
    approvals,
    freezes: freezes.map((freeze) => ({ environment: freeze.environment, text: freezeText(freeze) })),
    scans,
    runs: runs.map(runSummary),
  };
}

function approvalSummary(pending: PendingApproval): OverviewView['approvals'][number] {
  const { digest, expiresAt, approvals, approved } = toListedApproval(pending);
  const text = approved ? 'approved, not applied yet' : approvals ? `${approvals.by.length} of ${approvals.required} approvals` : 'needs approval';
  return { ...runSummary(pending.run), digest, expiresAt, badge: { text, tone: 'warn' } };
}
