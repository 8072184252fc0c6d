import { noDigest } from '../../../../events/comments/comment-commands.ts';
import type { InboundEventOf } from '../../../../events/inbound-event.ts';
import { authorizeActor } from '../../../approvals/decisions/authorize.ts';
import type { Problem } from '../../../errors/error.ts';
import { hasEnded } from '../../../model/phase/phase.ts';
import type { Run } from '../../../model/run/run.ts';
import { mainScope } from '../../../plan/scope.ts';
import { isProtected } from '../../../policy/policy.ts';
import { hasWriteAccess, type Repository } from '../../../ports/code-host.ts';
import {
  type Choices,
  editedText,
  onlyFirstText,
  renderReply,
  unclearText,
} from '../../../render/github/comment-reply.ts';
import { linkedComment } from '../../../render/github/console-links.ts';
import { inConsole } from '../../../render/text/console-page.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { listPendingApprovals, openRequestOf } from '../../../store/approvals/find-request.ts';
import { policyIfValid } from '../../../store/repositories/load-policy.ts';
import { latestRuns } from '../../../store/runs/latest-runs.ts';
import { unlessTransient } from '../../requests/transient.ts';
import { verifyComment } from '../../requests/verify-comment.ts';
import { handleDecisionComment } from './decision.ts';
import { handleHandoverComment } from './handover.ts';
import { handleHoldComment, handleUnholdComment, holdInsteadOfRejecting } from './hold.ts';
import { handleHotfixComment } from './hotfix.ts';
import { handleLineComment } from './line-command.ts';
import { handlePruneComment } from './prune.ts';
import { handleReleaseComment } from './release.ts';
import { attempt, type CommentRequest, refusal } from './request.ts';
import { handleRetryComment } from './retry.ts';
import { handleRollbackComment } from './rollback.ts';
import { handleRunComment } from './run-command.ts';

/** Handles a `/lockkeeper` comment. One that is not obeyed gets one reply, if its author can push or approve. */
export async function handleComment(
  ports: Ports,
  event: InboundEventOf<'issue_comment'>,
  repository: Repository,
): Promise<void> {
  const { id, sender, comment } = event;
  if (sender.type !== 'User') return ports.log.info('ignored a comment command from a bot', { intake: id });
  const posted = await verifyComment(ports, event, repository);
  if (!posted) return;
  const canPush = hasWriteAccess(await ports.codeHost.permission(repository, sender.login));
  const parts =
    posted === 'edited'
      ? [editedText(sender.login)]
      : [
          await answer(ports, { event, repository, posted, canPush, consoleUrl: ports.consoleUrl }),
          posted.more ? onlyFirstText : undefined,
        ];
  const texts = parts.filter((part) => part !== undefined);
  if (texts.length === 0) return;
  if (!canPush && !(await isApprover(ports, repository, sender.login)))
    return ports.log.info('did not reply to a comment: the author has no write access and is not an approver', {
      intake: id,
    });
  // Each edit is a new event, but all share one reply.
  const { marker, body } = renderReply(posted === 'edited' ? `comment ${comment.id}` : id, texts);
  const reply = linkedComment(body, inConsole(ports, repository));
  await ports.codeHost.channels?.upsertComment(repository, comment.pullRequest, marker, reply);
}

/** Returns the reply, if the command needs one. */
async function answer(ports: Ports, request: CommentRequest): Promise<string | undefined> {
  try {
    return await execute(ports, request);
  } catch (error) {
    return refusal(ports, request, unlessTransient(error));
  }
}

async function execute(ports: Ports, request: CommentRequest): Promise<string | undefined> {
  const { comment, sender } = request.event;
  const { answered, runCommand, handover, prune, lineCommand, release } = comment;
  const isBareRejection = answered?.verdict === 'reject' && answered.digest === noDigest;
  const held = isBareRejection ? await holdInsteadOfRejecting(ports, request) : undefined;
  if (held !== undefined) return held;
  const unclear =
    answered?.digest === noDigest ? ({ why: 'argument', verb: answered.verdict } as const) : comment.unclear;
  if (unclear) {
    const choices = unclear.why === 'argument' ? await listChoices(ports, request, unclear.verb) : undefined;
    return unclearText(sender.login, unclear, choices, request);
  }
  if (answered) return handleDecisionComment(ports, request, answered);
  if (runCommand) return handleRunComment(ports, request, runCommand);
  if (comment.hold) return (comment.hold.verb === 'hold' ? handleHoldComment : handleUnholdComment)(ports, request);
  if (comment.hotfix) return handleHotfixComment(ports, request, comment.hotfix);
  if (comment.rollback) return handleRollbackComment(ports, request, comment.rollback);
  if (!request.canPush) return refusal(ports, request, noWriteAccess(sender.login));
  if (release) return handleReleaseComment(ports, request, release);
  if (handover) return handleHandoverComment(ports, request, handover);
  if (prune) return handlePruneComment(ports, request, prune);
  return lineCommand ? handleLineComment(ports, request, lineCommand) : handleRetryComment(ports, request);
}

const noWriteAccess = (login: string): Problem => ({
  code: 'NOT_AN_APPROVER',
  message: `${login} does not have write access to the repository.`,
  hint: 'Ask a user with write access to post this command.',
});

/** The policy may list approvers who have no write access. */
async function isApprover(ports: Ports, repository: Repository, name: string): Promise<boolean> {
  const policy = await policyIfValid(ports, repository);
  if (!policy) return false;
  const by = { name, through: 'github' } as const;
  for (const environment of Object.keys(policy.environments).filter((name) => isProtected(policy, name))) {
    const refused = await attempt(() => authorizeActor(ports, by, { repository, policy, environments: [environment] }));
    if (!refused) return true;
  }
  return false;
}

const maxChoices = 30;

/** The digests or runs that a command without its argument could name: those of this pull request and of the default branch. */
async function listChoices(
  ports: Pick<Ports, 'table'>,
  { event, repository }: CommentRequest,
  verb = '',
): Promise<Choices | undefined> {
  const isRelevant = ({ pullRequest, scope }: Run): boolean =>
    pullRequest === undefined ? scope === mainScope : pullRequest === event.comment.pullRequest;
  if (['approve', 'reject', 'withdraw'].includes(verb)) {
    const pending = (await listPendingApprovals(ports, repository.id)).filter(({ run }) => isRelevant(run));
    const previews = await listOpenPreviews(ports, repository.id, event.comment.pullRequest);
    const items = [...previews, ...pending].slice(0, maxChoices).map(({ digest, run }) => ({ id: digest, run }));
    return { of: 'digest', items };
  }
  if (verb !== 'cancel' && verb !== 'undo') return undefined;
  const runs = (await latestRuns(ports, repository.id)).filter(
    (run) => isRelevant(run) && (verb === 'cancel' ? !hasEnded(run) : hasEnded(run) && run.kind === 'apply'),
  );
  return { of: 'run', items: runs.slice(0, maxChoices).map((run) => ({ id: run.id, run })) };
}

async function listOpenPreviews(
  ports: Pick<Ports, 'table'>,
  repository: string,
  pullRequest: number,
): Promise<{ readonly digest: string; readonly run: Run }[]> {
  const runs = (await latestRuns(ports, repository)).filter(
    ({ approval }) => approval.review?.pullRequest === pullRequest,
  );
  const requests = await Promise.all(runs.map(async (run) => ({ run, request: await openRequestOf(ports, run) })));
  return requests.flatMap(({ run, request }) => (request ? [{ run, digest: request.digest }] : []));
}
