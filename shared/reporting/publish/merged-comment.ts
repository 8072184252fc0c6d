import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { followsBranch } from '../../model/run/run.ts';
import { mergeCommentMarker, renderComment } from '../../render/github/comment.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { readPublishedIds, savePublishedIds, tryPublish, withInstallationName } from './published.ts';

/**
 * Posts a pushed commit's approval request and result on the pull request that merged it. The number is looked up each time and never stored
 * on the run, because a run of a closed pull request becomes a destroy.
 */
export async function commentOnMergedPullRequest(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'stackName' | 'redactor'>,
  run: Run,
  report: RunReport,
): Promise<void> {
  const host = ports.codeHost.surfaces;
  if (!host || run.pullRequest !== undefined || !followsBranch(run) || !hasRequestedApproval(run)) return;
  const { told } = await readPublishedIds(ports, run);
  await tryPublish(ports, run, async () => {
    const pullRequest = await ports.codeHost.mergedPullRequest(run.repository, run.commit);
    if (pullRequest === undefined) return;
    const known = told?.pullRequest === pullRequest ? told : undefined;
    // A newer run of the same commit owns the comment.
    if (known && known.run !== run.id && report.status === 'superseded') return;
    const { marker, body } = renderComment(withInstallationName(ports, report), {
      marker: mergeCommentMarker(report.plan.name, report.environment),
    });
    const comment = await host.upsertComment(run.repository, pullRequest, marker, body, known?.comment);
    if (comment !== known?.comment || run.id !== known.run) await savePublishedIds(ports, run, { told: { pullRequest, comment, run: run.id } });
  });
}

/** A first plan with no changes sets `question` without requesting approval. */
const hasRequestedApproval = ({ question, honoured }: Run): boolean => question !== undefined && (question.q > 1 || honoured?.decisions.length !== 0);
