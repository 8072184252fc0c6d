import type { RunComment } from '../../../../events/comments/comment-commands.ts';
import { givenBefore, withdrawDecisionByDigest } from '../../../approvals/decisions/submit-decision.ts';
import { codedError } from '../../../errors/error.ts';
import { cancelRun } from '../../../lifecycle/control/cancel.ts';
import { retryRun } from '../../../lifecycle/control/retry.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { loadPolicy } from '../../../store/repositories/load-policy.ts';
import { findRun } from '../../../store/runs/find-run.ts';
import { logEvent } from '../../../store/runs/run-log.ts';
import { undoRun } from '../../../store/runs/undo.ts';
import { authorizeRunAction } from '../../requests/authorize-run-action.ts';
import { attempt, type CommentRequest, commenterOf, refusal } from './request.ts';

/** Handles the comment `withdraw <digest>`, `cancel <run>`, `retry <run>` and `undo <run> [--restore]`. Authorizes it like the CLI command. */
export async function handleRunComment(
  ports: Ports,
  request: CommentRequest,
  { verb, of }: RunComment,
): Promise<string | undefined> {
  const problem = await attempt(() =>
    verb === 'withdraw' ? withdraw(ports, request, of) : actOnRun(ports, request, verb, of),
  );
  return problem && refusal(ports, request, problem, verb === 'withdraw' ? { digest: of } : { run: of });
}

async function withdraw(ports: Ports, { event, repository, posted }: CommentRequest, digest: string): Promise<void> {
  const by = { name: event.sender.login, through: 'github' } as const;
  const given = givenBefore(Math.min(Date.parse(posted.at), Date.parse(event.receivedAt)), ports.timing);
  const run = await withdrawDecisionByDigest(ports, repository.id, digest, by, given);
  await logEvent(ports, run, 'withdrawn', { detail: `by ${by.name}` });
}

async function actOnRun(
  ports: Ports,
  { event, repository }: CommentRequest,
  verb: 'cancel' | 'undo' | 'retry',
  of: string,
): Promise<void> {
  const { id, sender, comment } = event;
  const run = await findRun(ports, repository.id, of);
  const policy = await loadPolicy(ports, repository);
  await authorizeRunAction(ports, { repository, policy }, commenterOf(event), verb, run);
  if (verb === 'retry') return void (await retryRun(ports, run, id, sender.login));
  if (verb === 'undo') {
    const undo = { start: id, restore: comment.runCommand?.restore, triggeredBy: sender.login };
    return void (await undoRun(ports, run, undo));
  }
  if ((await cancelRun(ports, run, { name: sender.login })) === 'stopped') return;
  const message = `Run ${run.id.slice(0, 12)} was not cancelled because it is already finishing. It will start no more changes.`;
  throw codedError('RUN_OVER', message);
}
