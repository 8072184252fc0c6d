import { isDeepStrictEqual } from 'node:util';
import { parseRunComment } from '../../../events/comment-commands.ts';
import type { InboundEventOf } from '../../../events/inbound-event.ts';
import { authorizeActor } from '../../approvals/authorize.ts';
import { givenBefore, withdrawDecisionByDigest } from '../../approvals/withdraw-decision.ts';
import { LockkeeperError, type Problem, problemOf } from '../../errors/error.ts';
import { affectedEnvironments, cancelRun } from '../../lifecycle/control/cancel.ts';
import { retryRun } from '../../lifecycle/control/retry.ts';
import { followsBranch } from '../../model/run/run.ts';
import type { Comment, Repository } from '../../ports/code-host.ts';
import { hasWriteAccess } from '../../ports/code-host.ts';
import { renderRefusedCommand } from '../../render/github/refused-command.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { findRun } from '../../store/runs/find-run.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { undoRun } from '../../store/runs/undo.ts';
import { isTransientProblem } from '../requests/transient.ts';
import { verifyComment } from '../requests/verify-comment.ts';

type CommentEvent = InboundEventOf<'issue_comment'>;
type CommentCommand = NonNullable<CommentEvent['comment']['wished']>;

/**
 * Handles `/lockkeeper withdraw <digest>`, `cancel <run>`, `retry <run>` and `undo <run> [--restore]`. Verifies the comment with GitHub and authorizes it
 * like the CLI command. A refusal gets a reply only if the author has write access.
 */
export async function handleRunComment(ports: Ports, event: CommentEvent, command: CommentCommand, repository: Repository): Promise<void> {
  const { id, sender, comment } = event;
  if (sender.type !== 'User') return ports.log.info('ignored a comment command from a bot', { intake: id });
  const written = await verifyComment(ports, event, repository, (body) => isDeepStrictEqual(parseRunComment(body), command));
  if (!written) return;
  const problem = await execute(ports, event, command, repository, written);
  if (!problem) return;
  ports.log.info('refused a comment command', { intake: id, code: problem.code });
  if (!hasWriteAccess(await ports.codeHost.permission(repository, sender.login))) return;
  const refused = { author: sender.login, asked: `${command.verb} ${command.of}`, problem: maskProblem(ports, problem), stack: ports.stackName };
  const { marker, body } = renderRefusedCommand(id, { ...refused, about: command.verb === 'withdraw' ? { digest: command.of } : { run: command.of } });
  await ports.codeHost.surfaces?.upsertComment(repository, comment.pullRequest, marker, body);
}

async function execute(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'stack'>,
  event: CommentEvent,
  { verb, of }: CommentCommand,
  repository: Repository,
  { at }: Comment,
): Promise<Problem | undefined> {
  const by = { name: event.sender.login, through: 'github' } as const;
  try {
    if (verb === 'withdraw') {
      const run = await withdrawDecisionByDigest(
        ports,
        repository.id,
        of,
        by,
        givenBefore(Math.min(Date.parse(at), Date.parse(event.receivedAt)), ports.timing),
      );
      await logEvent(ports, run, 'withdrawn', { detail: `by ${by.name}` });
    } else await actOnRun(ports, event, verb, of, repository);
    return undefined;
  } catch (error) {
    const problem = problemOf(error);
    if (isTransientProblem(problem)) throw error;
    return problem;
  }
}

/** The author must be authorized in the run's environments. Undoing protected changes still requires approval. */
async function actOnRun(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'stack'>,
  { id, sender, comment }: CommentEvent,
  verb: 'cancel' | 'undo' | 'retry',
  of: string,
  repository: Repository,
): Promise<void> {
  const run = await findRun(ports, repository.id, of);
  const policy = await loadPolicy(ports, repository);
  // Like "Re-run" on its check, retrying an event's run needs only write access.
  const environments = verb === 'retry' && followsBranch(run) ? [] : affectedEnvironments(run);
  await authorizeActor(ports, { name: sender.login, through: 'github' }, { repository, policy, environments });
  if (verb === 'retry') return void (await retryRun(ports, run, id, sender.login));
  if (verb === 'undo') return void (await undoRun(ports, run, { start: id, restore: comment.wished?.restore, triggeredBy: sender.login }));
  if ((await cancelRun(ports, run, { name: sender.login })) === 'stopped') return;
  const message = `Run ${run.id.slice(0, 12)} was not cancelled because it is already finishing. It will start no more changes.`;
  throw new LockkeeperError({ code: 'RUN_OVER', message });
}
