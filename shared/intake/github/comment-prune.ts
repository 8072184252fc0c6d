import { isDeepStrictEqual } from 'node:util';
import { parsePruneComment } from '../../../events/comment-commands.ts';
import type { InboundEventOf } from '../../../events/inbound-event.ts';
import { authorizeRemoval } from '../../approvals/authorize.ts';
import { type Problem, problemOf } from '../../errors/error.ts';
import type { Run, RunOptions } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Repository } from '../../ports/code-host.ts';
import { renderRefusedCommand } from '../../render/github/refused-command.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { createRun } from '../../store/runs/create-run.ts';
import { selectForRemoval } from '../../workflows/release/prepare-removal.ts';
import { isTransientProblem } from '../requests/transient.ts';
import { authorizeComment, newestPerScope } from './rerun.ts';

type CommentEvent = InboundEventOf<'issue_comment'>;

/**
 * Handles `/lockkeeper prune [<line> | --all]` from a user with write access. Starts a prune in each plan and environment of the head commit.
 * Without an argument it only lists orphans. Only approvers may prune protected resources, and the run still requires approval.
 */
export async function handlePruneComment(ports: Ports, event: InboundEventOf<'issue_comment'>, repository: Repository): Promise<void> {
  const verified = await authorizeComment(ports, event, repository, (body) => isDeepStrictEqual(parsePruneComment(body), event.comment.prune));
  if ('ignored' in verified) return ports.log.info(`ignored a prune comment: ${verified.ignored}`, { intake: event.id });
  const { line, all } = event.comment.prune ?? {};
  const selection: Pick<RunOptions, 'only' | 'confirmed'> = line === undefined ? (all ? { confirmed: true } : {}) : { only: line, confirmed: true };
  const refused: Problem[] = [];
  for (const run of newestPerScope(verified.runs)) {
    const problem = selection.confirmed
      ? await authorizePrune(ports, event, repository, { ...run, intent: 'prune', options: { busy: 'wait', ...selection } })
      : undefined;
    if (problem) refused.push(problem);
    if (problem) continue;
    const { plan, environment, scope, commit, branch, pullRequest } = run;
    const { name, path } = plan;
    await createRun(ports, `${event.id}#${scope}`, {
      intent: 'prune',
      repository,
      plan: { name, path },
      environment,
      scope,
      commit,
      branch,
      triggeredBy: event.sender.login,
      options: { busy: 'wait', ...selection },
      ...(pullRequest === undefined ? {} : { pullRequest }),
    });
  }
  const [problem] = refused;
  if (problem) await replyWithRefusal(ports, event, repository, `prune${line === undefined ? ' --all' : ` ${line}`}`, problem);
}

/** Returns the reason if the author may not remove these resources. Rethrows transient errors. */
async function authorizePrune(
  ports: Pick<Ports, 'codeHost' | 'stack' | 'table' | 'timing'>,
  { sender }: CommentEvent,
  repository: Repository,
  run: Run,
): Promise<Problem | undefined> {
  try {
    const taken = selectForRemoval({ ...run, kind: 'prune' }, await readLedger(ports.table, runScope(run)));
    await authorizeRemoval(ports, { name: sender.login, through: 'github' }, run, await loadPolicy(ports, repository), taken);
    return undefined;
  } catch (error) {
    const problem = problemOf(error);
    if (isTransientProblem(problem)) throw error;
    return problem;
  }
}

async function replyWithRefusal(
  ports: Pick<Ports, 'codeHost' | 'stackName' | 'redactor'>,
  { id, sender, comment }: CommentEvent,
  repository: Repository,
  asked: string,
  problem: Problem,
): Promise<void> {
  const { marker, body } = renderRefusedCommand(id, { author: sender.login, asked, problem: maskProblem(ports, problem), stack: ports.stackName });
  await ports.codeHost.surfaces?.upsertComment(repository, comment.pullRequest, marker, body);
}
