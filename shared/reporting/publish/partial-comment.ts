import { selectedBy } from '../../model/run/purpose.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { partialCommentMarker, renderComment } from '../../render/github/comment.ts';
import type { Ports } from '../../runtime/ports.ts';
import { postComment } from './outbox-comment.ts';
import { tryPublish, withInstallationName } from './published.ts';
import { isPublished } from './run-check.ts';

/**
 * Reports a partial run on the pull request whose comment started it, or whose preview it changes. The comment with
 * the result of the whole plan stays as it is. Returns false if the comment could not be stored.
 */
export async function showPartialComment(ports: Ports, run: Run, report: RunReport): Promise<boolean> {
  const pullRequest = selectedBy(run).replyTo ?? (isPublished(ports, run) ? run.pullRequest : undefined);
  if (pullRequest === undefined) return true;
  const comment = renderComment(withInstallationName(ports, report), { marker: partialCommentMarker(run.id) });
  return tryPublish(ports, run, () => postComment(ports, run.repository, pullRequest, comment));
}
