import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { CommitSummary } from '../../../shared/model/run/commit-summary.ts';
import { dashboardRequestOf } from '../../../shared/model/run/purpose/purpose.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { summaryText } from '../../../shared/render/text/commit-text.ts';
import type { PendingApproval } from '../../../shared/store/approvals/find-request.ts';
import { latestRuns, maxListedRuns, recentRuns } from '../../../shared/store/runs/latest-runs.ts';
import { readIntactRun } from '../../../shared/store/runs/run-store.ts';
import { inBatches } from '../../../shared/table/write.ts';
import { toListedApproval } from '../../queries/approval-list.ts';
import type { Badge, PendingView, RunSummary } from '../model/views.ts';
import { isRunning, kindText, placeOfRun, runBadge } from './display.ts';
import { describerOf, nameOf, type Page } from './page.ts';

const storedName = ({ commit, settings }: Run): CommitSummary | undefined =>
  settings.commits?.[commit] ?? settings.pull;

function releaseText({ commit, settings }: Run): string | undefined {
  const summary = settings.commits?.[commit];
  return summary && summaryText(summary);
}

export const starterOf = (run: Run): string | undefined =>
  dashboardRequestOf(run)?.by ?? run.request.triggeredBy ?? run.request.options.localUser;

/** A run that stopped before it learned its commit's subject borrows it from one of `others`, or asks for it. */
async function summarizeRuns(page: Page, runs: readonly Run[], others = runs): Promise<RunSummary[]> {
  const named = others.filter(storedName).toReversed();
  const byCommit = new Map(named.map((run) => [run.commit, storedName(run)]));
  const byPull = new Map(named.map(({ settings: { pull } }) => [pull?.pullRequest, pull]));
  const known = (run: Run): CommitSummary | undefined =>
    storedName(run) ?? (run.pullRequest === undefined ? byCommit.get(run.commit) : byPull.get(run.pullRequest));
  const described = await describerOf(page)(runs.filter((run) => !known(run)).map(({ commit }) => commit));
  return runs.map((run) => ({
    ...placeOfRun(run),
    run: run.id,
    kind: kindText(run),
    commit: run.commit,
    release: releaseText(run),
    named: nameOf(page, run.commit, {
      ...(known(run) ?? described.get(run.commit)),
      ...definedFields({ pullRequest: run.pullRequest ?? run.approval.review?.pullRequest }),
    }),
    branch: run.branch,
    startedAt: run.request.startedAt,
    by: starterOf(run),
    badge: runBadge(run),
    digest: run.approval.request?.digest,
  }));
}

/** A running run's page is read often, and the run is about to have its own subject. */
export async function summarizeRun(page: Page, run: Run): Promise<RunSummary> {
  const others = storedName(run) || isRunning(run) ? [] : await recentRuns(page.store.table, page.repository.id);
  return (await summarizeRuns(page, [run], others))[0] as RunSummary;
}

/** The latest runs that have every word of the search in their subject, branch, people, place or ids. A search reaches further back. */
export async function searchRuns(page: Page, search: string): Promise<RunSummary[]> {
  const { store, repository } = page;
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return summarizeRuns(page, await latestRuns(store, repository.id));
  const recent = await recentRuns(store.table, repository.id);
  const matches = (await summarizeRuns(page, recent)).filter((run) => {
    const text = searchedText(run);
    return words.every((word) => text.includes(word));
  });
  // The index can lag.
  const runs = await inBatches(matches.slice(0, maxListedRuns), ({ run }) => readIntactRun(store.table, run));
  return summarizeRuns(
    page,
    runs.filter((run) => run !== undefined),
    recent,
  );
}

function searchedText({ run, kind, plan, environment, title, commit, named: release, branch, by }: RunSummary): string {
  const pull = release.pullRequest && `#${release.pullRequest.number}`;
  const texts = [run, kind, plan, environment, title, commit, release.subject, release.author, pull, branch, by];
  return texts.join(' ').toLowerCase();
}

export const previewBadge: Badge = { text: 'can be approved before the merge', tone: 'warn' };

export async function summarizeApprovals(page: Page, pending: readonly PendingApproval[]): Promise<PendingView[]> {
  const runs = await summarizeRuns(
    page,
    pending.map(({ run }) => run),
  );
  return pending.map((one, at) => {
    const { digest, expiresAt, approvals, approved } = toListedApproval(one);
    const text = approved
      ? 'approved, not applied yet'
      : approvals
        ? `${approvals.by.length} of ${approvals.required} approvals`
        : 'needs approval';
    const badge: Badge = one.run.approval.review ? previewBadge : { text, tone: 'warn' };
    return { ...(runs[at] as RunSummary), digest, expiresAt, isApproved: Boolean(approved), badge };
  });
}
