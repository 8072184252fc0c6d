import type { CommentCommand } from '../../../../events/comments/comment-commands.ts';
import { storedReason } from '../../../approvals/decisions/stored-reason.ts';
import { whyIgnored } from '../../../approvals/evaluate-request.ts';
import { withHoldHint } from '../../../approvals/holds/hold-instead.ts';
import { holdLateRejection } from '../../../approvals/holds/unread-rejection.ts';
import type { Problem } from '../../../errors/error.ts';
import { hasPurpose, selectedBy } from '../../../model/run/purpose/purpose.ts';
import { hasRequest, type Run } from '../../../model/run/run.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { formatUtc } from '../../../render/text/labels.ts';
import { pullRequestOfOwnComment } from '../../../reporting/publish/github/partial-comment.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { listRequestsForPlan } from '../../../store/approvals/approval-request.ts';
import {
  findPendingApproval,
  findPreviousDecision,
  type PendingApproval,
} from '../../../store/approvals/find-request.ts';
import { latestRuns } from '../../../store/runs/latest-runs.ts';
import { isoTime } from '../../../time/timestamps.ts';
import { recordGitHubDecision } from '../../requests/submit-decision.ts';
import { unlessTransient } from '../../requests/transient.ts';
import { type CommentEvent, type CommentRequest, commenterOf, refusal, writtenAt } from './request.ts';

type CommentDecision = NonNullable<CommentCommand['answered']>;

/** Handles the comment `approve|reject <digest>` for this pull request, its merge commit, or the partial runs and rollbacks that it shows. */
export async function handleDecisionComment(
  ports: Ports,
  request: CommentRequest,
  decision: CommentDecision,
): Promise<string | undefined> {
  const problem = await decide(ports, request, decision);
  if (!problem) return undefined;
  const isRejection = decision.verdict === 'reject';
  if (isRejection && problem.code === 'QUESTION_UNKNOWN' && (await countsLate(ports, request, decision)))
    return undefined;
  return refusal(
    ports,
    request,
    isRejection ? await withHoldHint(ports.table, request.repository.id, problem) : problem,
  );
}

async function countsLate(
  ports: Ports,
  { event, repository, posted }: CommentRequest,
  { verdict, digest }: CommentDecision,
): Promise<boolean> {
  const runs = (await latestRuns(ports, repository.id)).filter(hasRequest);
  const at = writtenAt({ event, posted });
  const run = runs.find(
    ({ approval, request }) => approval.request.digest.startsWith(digest.toLowerCase()) && request.startedAt <= at,
  );
  if (!run || (await checkPullRequest(ports, event, { ...run.approval.request, run }, repository))) return false;
  const reason = posted.reason && storedReason(ports, posted.reason);
  return holdLateRejection(ports, run, { verdict, person: commenterOf(event), at, ...(reason && { reason }) });
}

async function decide(
  ports: Ports,
  { event, repository, posted, canPush }: CommentRequest,
  { verdict, digest }: CommentDecision,
): Promise<Problem | undefined> {
  const found = await findPendingRequest(ports, event, { verdict, digest }, repository);
  if (found === 'answered') return undefined;
  if ('code' in found) return found;
  // The policy may list approvers who have no write access.
  const decision = { verdict, person: commenterOf(event), at: event.receivedAt };
  const ignored = canPush ? undefined : await whyIgnored(ports, found.run, decision);
  if (ignored) return { code: ignored.code, message: `${event.sender.login} cannot ${verdict} this plan.` };
  const at = Date.parse(posted.at);
  const later = await checkCommentTime(ports, found, at);
  if (later) return later;
  // Use the comment's time, because GitHub may deliver it after the user has withdrawn the decision.
  const receivedAt = isoTime(Math.min(at, Date.parse(event.receivedAt)));
  const reason = posted.reason && storedReason(ports, posted.reason);
  return recordGitHubDecision(ports, { ...event, receivedAt }, found.run, found, verdict, 'comment', reason);
}

/** Returns `answered` if the user already gave the same decision here and the run has continued. */
async function findPendingRequest(
  ports: Pick<Ports, 'codeHost' | 'table'>,
  event: CommentEvent,
  { verdict, digest }: CommentDecision,
  repository: Repository,
): Promise<PendingApproval | Problem | 'answered'> {
  try {
    const request = await findPendingApproval(ports, repository.id, digest);
    return (await checkPullRequest(ports, event, request, repository)) ?? request;
  } catch (error) {
    const problem = unlessTransient(error);
    const before =
      problem.code === 'QUESTION_UNKNOWN'
        ? await findPreviousDecision(ports, repository.id, digest, { person: commenterOf(event) })
        : undefined;
    if (before?.decision.verdict !== verdict) return problem;
    // A user who pastes an old digest on another pull request needs the error, or would think that its plan was decided.
    return (await checkPullRequest(ports, event, before, repository)) ? problem : 'answered';
  }
}

/**
 * Refuses a comment written before the approval request. The same plan can be requested again after a cancellation or rejection, and a late
 * webhook must not decide the new request. For a repeated plan, comments within the clock skew are refused too.
 */
async function checkCommentTime(
  { table, timing }: Pick<Ports, 'table' | 'timing'>,
  { run, q, digest }: PendingApproval,
  posted: number,
): Promise<Problem | undefined> {
  const requests = await listRequestsForPlan(table, digest);
  const askedAt = Date.parse(requests.find((asked) => asked.run === run.id && asked.q === q)?.askedAt ?? '');
  const [second, isRepeated] = [1000, requests.length > 1];
  // GitHub timestamps have one-second precision.
  const from = isRepeated ? askedAt + timing.skew : Math.floor(askedAt / second) * second;
  if (posted >= from) return undefined;
  const [plan, short] = [digest.slice(0, 12), run.id.slice(0, 12)];
  const message = `The comment was written ${posted < askedAt ? 'before' : 'too soon after'} run ${short} requested approval of plan ${plan} at ${formatUtc(askedAt)}.`;
  return { code: 'QUESTION_UNKNOWN', message, hint: 'Review the current plan and post the comment again.' };
}

/** Refuses a decision on a different pull request, where readers cannot see the plan. */
async function checkPullRequest(
  ports: Pick<Ports, 'codeHost'>,
  { comment }: CommentEvent,
  { run, digest }: Pick<PendingApproval, 'digest'> & { readonly run: Run },
  repository: Repository,
): Promise<Problem | undefined> {
  // A partial run shows its plan where it was requested, which can be any merged pull request.
  if (selectedBy(run).replyTo === comment.pullRequest) return undefined;
  const at =
    run.pullRequest ??
    run.approval.review?.pullRequest ??
    (hasPurpose(run, 'rollback') ? await pullRequestOfOwnComment(ports, run) : undefined) ??
    (await ports.codeHost.mergedPullRequest(repository, run.commit));
  if (at === comment.pullRequest) return undefined;
  const where =
    at === undefined ? `on commit ${run.commit.slice(0, 7)}, which has no pull request` : `on pull request #${at}`;
  const hint = 'Approve or reject it there, or use the buttons on its check.';
  return { code: 'USAGE', message: `Plan ${digest.slice(0, 12)} is waiting for approval ${where}.`, hint };
}
