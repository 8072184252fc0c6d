import type { Policy } from '../../../shared/model/config/policy.ts';
import { scopeOwner } from '../../../shared/plan/scope.ts';
import { remoteAddress } from '../../../shared/platform/git/remote-address.ts';
import { policyOf } from '../../../shared/policy/policy.ts';
import { type StatusRow, statusRows, statusTitle } from '../../../shared/render/text/status-rows.ts';
import type { PendingApproval } from '../../../shared/store/approvals/find-request.ts';
import { listWaitingRequests } from '../../../shared/store/approvals/waiting-requests.ts';
import { freezeText } from '../../../shared/store/freezes/active-freeze.ts';
import { latestRuns } from '../../../shared/store/runs/latest-runs.ts';
import { toListedApproval } from '../../queries/approval-list.ts';
import { type CommitSources, type DescribeCommits, withoutClone } from '../../queries/commit-sources.ts';
import { describeStatuses, selectEnvironments } from '../../queries/environments.ts';
import type { CurrentPlans } from '../../queries/former-plans.ts';
import { listFreezes } from '../../queries/freeze-list.ts';
import { detailsOf, historyTitle, marksOf, missingCommitNotes, subjectOf } from '../../queries/history-text.ts';
import type { State, View } from '../../queries/reader.ts';
import { type ListedRelease, readHistories } from '../../queries/release-history.ts';
import type { HistoryView, OverviewView, PastReleaseView, PendingView, ReleaseView, Tone } from '../model/views.ts';
import { previewBadge } from './approval.ts';
import { runSummary } from './display.ts';
import { listScans } from './drift.ts';
import { tones } from './run.ts';
import { listLiveScopes } from './scopes.ts';
import type { SummaryCache } from './summary-cache.ts';

/** What the checkout adds to the stored state. */
export interface Project extends CommitSources {
  /** Environments to show even if they have no state. */
  readonly environments?: readonly string[];
  /** The URL of the git remote. */
  readonly remote?: string | undefined;
  /** Reads the default branch's policy, which orders the releases. */
  readonly policy?: (repository: State['repository']) => Promise<Policy>;
  readonly isOpen?: (pullRequest: number) => Promise<boolean>;
  /** Tells which plans were removed or renamed. */
  readonly plans?: (repository: State['repository']) => Promise<CurrentPlans | undefined>;
}

export async function overview(
  state: View,
  { environments = [], remote = '', policy = async () => policyOf(), plans, describe, isOpen }: Project,
  cache: SummaryCache,
): Promise<OverviewView> {
  const { store, repository } = state;
  const [runs, pending, scopes, scans, releases] = await Promise.all([
    latestRuns(store, repository.id),
    listWaitingRequests(store, repository.id, isOpen),
    listLiveScopes(state, cache),
    listScans(state, cache),
    policy(repository).then(async (known) => listReleases(state, known, describe, await plans?.(repository))),
  ]);
  const approvals = pending.map(approvalSummary);
  const known = [
    ...environments,
    ...[...scopes, ...runs, ...approvals, ...scans].map(({ environment }) => environment),
  ];
  const freezes = await listFreezes(store, repository.id, known);
  return {
    repository: `${repository.owner}/${repository.name}`,
    releases,
    environments: [...new Set([...known, ...freezes.map(({ environment }) => environment)])].sort(),
    scopes: scopes.map((summary) => ({ ...summary, pullRequestUrl: pullRequestUrl(remote, summary.scope) })),
    approvals,
    freezes: freezes.map((freeze) => ({ environment: freeze.environment, text: freezeText(freeze) })),
    scans,
    runs: runs.map(runSummary),
  };
}

const rowTones: Readonly<Record<StatusRow['kind'], Tone>> = {
  released: 'good',
  none: 'neutral',
  running: 'info',
  waiting: 'warn',
  stopped: 'bad',
};

export async function listReleases(
  view: View,
  policy: Policy,
  describe: DescribeCommits = withoutClone,
  plans?: CurrentPlans,
): Promise<ReleaseView[]> {
  const { env: _env, ...flags } = view.flags;
  const { all } = await selectEnvironments({ ...view, flags }, policy, undefined, plans);
  const commits = await describeStatuses(all, describe);
  return all.map((status) => ({
    title: statusTitle(status, all),
    rows: statusRows(status).map(({ label, kind, commit, run, digest, text }) => ({
      badge: { text: label, tone: rowTones[kind] },
      commit,
      subject: commits.get(commit ?? '')?.subject,
      run,
      digest,
      text,
    })),
  }));
}

/** Only for hosts that are named like GitHub, because other hosts use other paths. */
export function pullRequestUrl(remote: string, scope: string): string | undefined {
  const [address, owner] = [remoteAddress(remote), scopeOwner(scope)];
  const isGitHub = /^(github(\.[\w-]+)*\.[a-z]+|[\w-]+\.ghe\.com)(\/[\w.-]+){2}$/.test(address);
  return isGitHub && typeof owner === 'object' && 'pullRequest' in owner
    ? `https://${address}/pull/${owner.pullRequest}`
    : undefined;
}

export function approvalSummary(pending: PendingApproval): PendingView {
  const { digest, expiresAt, approvals, approved } = toListedApproval(pending);
  const text = approved
    ? 'approved, not applied yet'
    : approvals
      ? `${approvals.by.length} of ${approvals.required} approvals`
      : 'needs approval';
  return {
    ...runSummary(pending.run),
    digest,
    expiresAt,
    isApproved: Boolean(approved),
    badge: pending.run.approval.review ? previewBadge : { text, tone: 'warn' },
  };
}

export async function historyView(view: View, project: Project, limit?: number): Promise<HistoryView> {
  const { env: _env, ...flags } = view.flags;
  const { all } = await selectEnvironments({ ...view, flags }, (await project.policy?.(view.repository)) ?? policyOf());
  const histories = await readHistories(view, all, project, limit);
  const warnings = histories.flatMap((history) =>
    history.warning ? `${historyTitle(history, all)}: ${history.warning}` : [],
  );
  return {
    environments: histories.map((history) => ({
      title: historyTitle(history, all),
      releases: history.releases.map((release) => releaseView(release, project.remote ?? '')),
      more: history.more,
    })),
    notes: [...warnings, ...(project.describe ? missingCommitNotes(histories) : [])],
  };
}

function releaseView(release: ListedRelease, remote: string): PastReleaseView {
  const { run, commit, at, author, pullRequest: number } = release;
  return {
    ...{ run, commit, at, author },
    subject: subjectOf(release),
    pullRequest: number === undefined ? undefined : { number, url: pullRequestUrl(remote, `pr-${number}`) },
    badges: marksOf(release).map(({ text, tone }) => ({ text, tone: tones[tone] })),
    details: detailsOf(release),
  };
}
