import { mergedMarkerOf, renderComment } from '../surfaces/comment.ts';
import type { Run } from './items.ts';
import type { RunReport } from './report.ts';
import { attempt, readShown, saveShown } from './shown.ts';
import { shownBy } from './shown-by.ts';
import type { ControlWorld } from './world.ts';

/**
 * Posts a pushed commit's approval request and result on the pull request that merged it. The number is looked up each time and never stored
 * on the run, because a run of a closed pull request becomes a destroy.
 */
export async function tellMerged(world: ControlWorld, run: Run, report: RunReport): Promise<void> {
  const host = world.codeHost.surfaces;
  if (!host || run.pullRequest !== undefined || run.intent !== 'follow' || !hasAsked(run)) return;
  const { told } = await readShown(world, run);
  await attempt(world, run, async () => {
    const pullRequest = await world.codeHost.mergedPullRequest(run.repository, run.commit);
    if (pullRequest === undefined) return;
    const known = told?.pullRequest === pullRequest ? told : undefined;
    // A newer run of the same commit owns the comment.
    if (known && known.run !== run.id && report.status === 'superseded') return;
    const { marker, body } = renderComment(shownBy(world, report), {
      marker: mergedMarkerOf(report.plan.name, report.environment),
    });
    const comment = await host.upsertComment(run.repository, pullRequest, marker, body, known?.comment);
    if (comment !== known?.comment || run.id !== known.run) await saveShown(world, run, { told: { pullRequest, comment, run: run.id } });
  });
}

/** A first plan with no changes sets `question` without requesting approval. */
const hasAsked = ({ question, honoured }: Run): boolean => question !== undefined && (question.q > 1 || honoured?.decisions.length !== 0);
