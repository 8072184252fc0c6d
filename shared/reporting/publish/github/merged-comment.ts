import { sha256 } from '../../../json/sha256.ts';
import { hasPurpose } from '../../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { followsBranch, type Run } from '../../../model/run/run.ts';
import { wasApproved } from '../../../model/run/run-approval.ts';
import { orphansNote, replacedNote } from '../../../render/github/merged-notes.ts';
import { renderPlanSection } from '../../../render/github/plans-comment.ts';
import { settledPosition } from '../../../render/text/run/promotion.ts';
import { newerOpenRun } from '../../../store/runs/open-runs.ts';
import { originOfReport } from '../outbox/origin.ts';
import type { OutboxPorts } from '../outbox/outbox.ts';
import { logRefusal, type PublishedIds, readPublishedIds, savePublishedIds } from '../outbox/published.ts';
import { hasFailed } from '../outbox/slack-failure.ts';
import { showSection } from './plans-comment.ts';
import { shownInComment } from './run-check.ts';

/**
 * Reports a release on the pull request that merged its commit, if it requested approval, failed, left new orphans or was part of a later one. The number is never
 * stored on the run, because a run of a closed pull request becomes a destroy.
 * @throws LockkeeperError if GitHub cannot name the pull request.
 */
export async function commentOnMergedPullRequest(ports: OutboxPorts, run: Run, report: RunReport): Promise<void> {
  if (run.pullRequest !== undefined || !followsBranch(run) || hasPurpose(run, 'clean-up')) return;
  const known = await readPublishedIds(ports, run);
  const { mergedComment } = known;
  const orphans = report.status === 'complete' ? orphansOf(report) : known.orphans;
  const leftOrphans = orphans?.some((orphan) => !known.orphans?.includes(orphan)) === true;
  const isReported = mergedComment?.commit === run.commit;
  const isOutdated = report.status === 'superseded' || report.status === 'stale';
  // Another run of the same commit owns the comment.
  if (isOutdated && isReported && mergedComment.run !== run.id) return;
  // Otherwise only the pull request of the later commit would hear of the release.
  const isContained =
    settledPosition(report)?.is === 'contained' && (mergedComment?.startedAt ?? '') >= run.request.startedAt;
  if (hasRequestedApproval(run) || hasFailed(report) || leftOrphans || isReported || isContained) {
    const cached = isReported ? mergedComment.pullRequest : undefined;
    const mine = { commit: run.commit, run: run.id, startedAt: run.request.startedAt };
    const isLatest = !isOutdated && !isContained && (mergedComment?.startedAt ?? '') <= run.request.startedAt;
    // Saved before GitHub is asked. A retry of this commit then reports too, so that a late comment on the failure cannot hide its result.
    if (isLatest && mergedComment?.run !== run.id)
      await savePublishedIds(ports, run, {
        mergedComment: { ...mine, ...(cached !== undefined && { pullRequest: cached }) },
      });
    const pullRequest = cached ?? (await ports.codeHost.mergedPullRequest(run.repository, run.commit));
    if (pullRequest !== undefined) await comment(ports, run, report, pullRequest, mergedComment);
    if (isLatest && pullRequest !== cached && pullRequest !== undefined)
      await savePublishedIds(ports, run, { mergedComment: { ...mine, pullRequest } });
  }
  if (orphans && String(orphans) !== String(known.orphans ?? [])) await savePublishedIds(ports, run, { orphans });
}

async function comment(
  ports: OutboxPorts,
  run: Run,
  report: RunReport,
  pullRequest: number,
  latest: PublishedIds['mergedComment'],
): Promise<void> {
  const successor =
    report.status === 'superseded' && !settledPosition(report) ? await newerOpenRun(ports, run) : undefined;
  const url = ports.codeHost.channels?.repositoryUrl(run.repository) ?? '';
  const ancestry = successor && (await ports.codeHost.ancestry(run.repository, run.commit, successor.commit));
  const isRemoved = ancestry === 'ahead' || ancestry === 'diverged';
  const shown = await shownInComment(ports, run, report);
  const note = successor
    ? replacedNote(
        url,
        { commit: successor.commit, isIncluded: !isRemoved },
        latest?.commit === successor.commit ? latest.pullRequest : undefined,
      )
    : orphansNote(shown);
  const section = renderPlanSection('merge', shown, note);
  const place = { repository: run.repository, pullRequest, topic: 'merge', environment: run.environment } as const;
  await logRefusal(ports, run, await showSection(ports, place, section, originOfReport(run, report)));
}

/** Keeps the item small. Orphans beyond this many are reported only with others. */
const maxRememberedOrphans = 1000;

const orphansOf = ({ drift }: RunReport): string[] =>
  drift
    .filter(({ kind }) => kind === 'orphan')
    .map(({ line, resource }) => sha256(JSON.stringify([line, resource.key])).slice(0, 12))
    .slice(0, maxRememberedOrphans);

/** A first plan with no changes sets `approval.request` without requesting approval. */
const hasRequestedApproval = ({ approval: { request, consumed } }: Run): boolean =>
  request !== undefined && (request.q > 1 || consumed === undefined || wasApproved(consumed));
