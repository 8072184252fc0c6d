import { isDeepStrictEqual } from 'node:util';
import { parseDecisionComment } from '../../../events/comment-commands.ts';
import type { InboundEventOf } from '../../../events/inbound-event.ts';
import { whyIgnored } from '../../approvals/evaluate-request.ts';
import { type Problem, problemOf } from '../../errors/error.ts';
import type { Repository } from '../../ports/code-host.ts';
import { hasWriteAccess } from '../../ports/code-host.ts';
import { renderRefusedCommand } from '../../render/github/refused-command.ts';
import { formatUtc } from '../../render/text/labels.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { listRequestsForPlan } from '../../store/approvals/approval-request.ts';
import { findPendingApproval, findPreviousDecision, type PendingApproval } from '../../store/approvals/find-request.ts';
import { recordGitHubDecision } from '../requests/submit-decision.ts';
import { isTransientProblem } from '../requests/transient.ts';
import { verifyComment } from '../requests/verify-comment.ts';

type CommentEvent = InboundEventOf<'issue_comment'>;
type CommentDecision = NonNullable<CommentEvent['comment']['answered']>;

/**
 * Handles `/lockkeeper approve|reject <digest>` for this pull request or its merge commit. A refusal gets a reply if the author has write
 * access or is an approver. Comments from anyone else are ignored.
 */
export async function handleDecisionComment(ports: Ports, event: CommentEvent, decision: CommentDecision, repository: Repository): Promise<void> {
  const problem = await decide(ports, event, decision, repository);
  if (!problem) return;
  const { id, sender, comment } = event;
  ports.log.info('refused a decision comment', { intake: id, code: problem.code });
  const commandText = `${decision.verdict} ${decision.digest}`;
  const { marker, body } = renderRefusedCommand(id, { author: sender.login, asked: commandText, problem: maskProblem(ports, problem), stack: ports.stackName });
  await ports.codeHost.surfaces?.upsertComment(repository, comment.pullRequest, marker, body);
}

async function decide(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'stack' | 'redactor'>,
  event: CommentEvent,
  { verdict, digest }: CommentDecision,
  repository: Repository,
): Promise<Problem | undefined> {
  const posted = await verifyComment(ports, event, repository, (body) => isDeepStrictEqual(parseDecisionComment(body), { verdict, digest }));
  if (!posted) return undefined;
  const canPush = hasWriteAccess(await ports.codeHost.permission(repository, event.sender.login));
  const found = await findPendingRequest(ports, event, { verdict, digest }, repository);
  if (found === 'answered') return undefined;
  if ('code' in found) return canPush ? found : logIgnored(ports, event);
  // The policy may list approvers who have no write access.
  if (!canPush && (await whyIgnored(ports, found.run, decisionOf(event, verdict)))) return logIgnored(ports, event);
  const at = Date.parse(posted.at);
  const later = await checkCommentTime(ports, found, at);
  if (later) return later;
  // Use the comment's time, because GitHub may deliver it after the user has withdrawn the decision.
  const receivedAt = new Date(Math.min(at, Date.parse(event.receivedAt))).toISOString();
  return recordGitHubDecision(ports, { ...event, receivedAt }, found.run, found, verdict, 'comment');
}

const personOf = ({ sender }: CommentEvent) => ({ name: sender.login, through: 'github', via: 'comment' }) as const;
const decisionOf = (event: CommentEvent, verdict: CommentDecision['verdict']) => ({ verdict, person: personOf(event), at: event.receivedAt });

function logIgnored(ports: Pick<Ports, 'log'>, { id }: CommentEvent): undefined {
  ports.log.info('ignored a decision comment: the author has no write access and is not an approver', { intake: id });
}

/** Returns `answered` if the user already gave the same decision and the run has continued. */
async function findPendingRequest(
  ports: Pick<Ports, 'codeHost' | 'table'>,
  event: CommentEvent,
  { verdict, digest }: CommentDecision,
  repository: Repository,
): Promise<PendingApproval | Problem | 'answered'> {
  try {
    const question = await findPendingApproval(ports, repository.id, digest);
    return (await checkPullRequest(ports, event, question, repository)) ?? question;
  } catch (error) {
    const problem = problemOf(error);
    if (isTransientProblem(problem)) throw error;
    const before = problem.code === 'QUESTION_UNKNOWN' ? await findPreviousDecision(ports, repository.id, digest, { person: personOf(event) }) : undefined;
    return before?.decision.verdict === verdict ? 'answered' : problem;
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
  const commandText = await listRequestsForPlan(table, digest);
  const askedAt = Date.parse(commandText.find((one) => one.run === run.id && one.q === q)?.askedAt ?? '');
  const [second, isRepeated] = [1000, commandText.length > 1];
  // GitHub timestamps have one-second precision.
  const from = isRepeated ? askedAt + timing.skew : Math.floor(askedAt / second) * second;
  if (posted >= from) return undefined;
  const [plan, short] = [digest.slice(0, 12), run.id.slice(0, 12)];
  const message = `The comment was written before run ${short} requested approval of plan ${plan} at ${formatUtc(new Date(askedAt).toISOString())}.`;
  return { code: 'QUESTION_UNKNOWN', message, hint: 'Review the current plan and post the comment again.' };
}

/** Refuses a decision on a different pull request, where readers cannot see the plan. */
async function checkPullRequest(
  ports: Pick<Ports, 'codeHost'>,
  { comment }: CommentEvent,
  { run, digest }: PendingApproval,
  repository: Repository,
): Promise<Problem | undefined> {
  const at = run.pullRequest ?? (await ports.codeHost.mergedPullRequest(repository, run.commit));
  if (at === comment.pullRequest) return undefined;
  const where = at === undefined ? `on commit ${run.commit.slice(0, 7)}, which has no pull request` : `on pull request #${at}`;
  return {
    code: 'USAGE',
    message: `Plan ${digest.slice(0, 12)} is waiting for approval ${where}.`,
    hint: 'Approve or reject it there, or use the buttons on its check.',
  };
}
