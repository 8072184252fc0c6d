import { hasEnded } from '../../model/phase/phase.ts';
import { isHeldBack } from '../../model/promotion/promotion.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import type { Table } from '../../ports/table.ts';
import { releaseName } from '../../render/text/commit-text.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { isWholeRelease } from './current-release.ts';

/** For a run that promotion held back: the run that is releasing its commit or a later one, or has released it. The index can lag. */
export async function findTakeover(table: Table, run: Run): Promise<Run | undefined> {
  if (!isHeldBack(run)) return undefined;
  const releases = (await recentRuns(table, run.repository.id)).filter(
    (one) => runScope(one) === runScope(run) && isWholeRelease(one),
  );
  // The list is newest first, so a commit's last entry is its push.
  const pushedAt = new Map(releases.map(({ commit, request }) => [commit, request.startedAt]));
  const since = pushedAt.get(run.commit) ?? run.request.startedAt;
  return releases.find(
    (one) => (pushedAt.get(one.commit) ?? '') >= since && (!hasEnded(one) || one.outcome === 'complete'),
  );
}

export const takeoverText = (other: Run): string =>
  `Run ${other.id.slice(0, 12)} ${hasEnded(other) ? 'has released' : 'is releasing'} commit ${releaseName(other)} to ${other.environment}, in place of this run.`;
