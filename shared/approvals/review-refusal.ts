import { type Advice, advised } from '../errors/advice.ts';
import type { Problem } from '../errors/error.ts';
import type { Decision } from '../model/approval/decision.ts';
import { isReviewed, type ReviewedRun, type Run } from '../model/run/run.ts';
import type { PullRequestRevision } from '../ports/code-host.ts';
import { formatUtc } from '../render/text/labels.ts';
import type { Ports } from '../runtime/ports.ts';
import { readApprovalRequest } from '../store/approvals/approval-request.ts';

/**
 * Whether nobody has pushed to the pull request, reopened it or changed its base since the preview. GitHub says, not a
 * webhook.
 */
export const isAsReviewed = ({ commit, approval }: ReviewedRun, now: PullRequestRevision | undefined): boolean =>
  // mutation-point: once.revision
  now?.head === commit && now.resets === approval.review.resets;

/**
 * Why a merge preview takes no approval any more. Undefined for other runs. A rejection is taken until the release
 * starts.
 * @param at when the user decided, which may be before a merge that has happened since.
 */
export async function reviewRefusal(
  { codeHost, table, clock }: Pick<Ports, 'codeHost' | 'table' | 'clock'>,
  run: Run,
  { verdict, at }: Pick<Decision, 'verdict' | 'at'>,
): Promise<Problem | undefined> {
  if (!isReviewed(run) || verdict === 'reject') return undefined;
  const { request, review } = run.approval;
  const refusal = (why: string, ...advice: Advice): Problem => ({
    code: 'QUESTION_UNKNOWN',
    message: `Plan ${request.digest.slice(0, 12)} can no longer be approved: ${why}.`,
    ...advised(...advice),
  });
  const pull = `pull request #${review.pullRequest}`;
  const now = await codeHost.pullRequestRevision?.(run.repository, review.pullRequest);
  const isTaken = (await readApprovalRequest(table, request.digest, run.id, request.q))?.takenBy !== undefined;
  // mutation-point: once.before-merge
  if (isTaken || (now?.mergedAt !== undefined && Date.parse(at) >= now.mergedAt))
    return refusal(`${pull} is merged`, 'Its release has a plan of its own.', { verb: 'list-runs', to: 'find it' });
  if (now?.open === false && now.mergedAt === undefined)
    return refusal(`${pull} is closed`, 'Reopen it to get a new preview.');
  if (!isAsReviewed(run, now))
    return refusal(`${pull} has changed`, 'Approve the plan on its latest “after merge” check, or re-run that check.');
  return request.expiresAt <= clock.now()
    ? refusal(`it expired at ${formatUtc(request.expiresAt)}`, 'Re-run its check, and approve the new preview.')
    : undefined;
}
