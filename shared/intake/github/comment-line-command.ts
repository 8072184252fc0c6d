import { isDeepStrictEqual } from 'node:util';
import { parseLineCommand } from '../../../events/comment-commands.ts';
import type { InboundEventOf } from '../../../events/inbound-event.ts';
import type { LineCommandRequest } from '../../../events/line-command.ts';
import { type Problem, problemOf } from '../../errors/error.ts';
import { contextOfRun } from '../../model/run/complete-commands.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Repository } from '../../ports/code-host.ts';
import { renderRefusedComment } from '../../render/github/refused-command.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { createRun } from '../../store/runs/create-run.ts';
import { confirmLine } from '../requests/confirm-line.ts';
import { optionsForLineCommand, recordLineCommand } from '../requests/record-line-command.ts';
import { isTransientProblem } from '../requests/transient.ts';
import { authorizeComment, newestPerScope } from './rerun.ts';

/**
 * Handles `/lockkeeper adopt|accept|reconcile|recreate <line>` from a user with write access. Records the command and starts a run in each
 * plan and environment of the head commit that has the line. `confirm <line>` resumes the waiting run instead, and also works on closed pull
 * requests. A refusal gets a reply.
 */
export async function handleLineComment(
  ports: Ports,
  event: InboundEventOf<'issue_comment'>,
  command: LineCommandRequest,
  repository: Repository,
): Promise<void> {
  const verified = await authorizeComment(ports, event, repository, (body) => isDeepStrictEqual(parseLineCommand(body), command), command.verb === 'confirm');
  if ('ignored' in verified) return ports.log.info(`ignored a line command comment: ${verified.ignored}`, { intake: event.id });
  const refusals: { readonly run: Run; readonly problem: Problem }[] = [];
  let started = 0;
  for (const run of newestPerScope(verified.runs)) {
    const refused = await applyToScope(ports, event, command, run);
    if (refused) refusals.push({ run, problem: refused });
    else started += 1;
  }
  // A line is rarely in every plan, so ignore usage errors if another plan accepted the command.
  const [refusal] = started === 0 ? refusals : refusals.filter(({ problem }) => problem.code !== 'USAGE');
  if (started > 0 && !refusal) return;
  const none: Problem = { code: 'USAGE', message: 'This pull request’s latest commit has no run.', hint: 'Push a commit or re-run the checks.' };
  const { pullRequest } = event.comment;
  const { marker, body } = renderRefusedComment(
    event.id,
    command,
    event.sender.login,
    maskProblem(ports, refusal?.problem ?? none),
    started > 0 ? refusal?.run : undefined,
    { ...(refusal && contextOfRun(refusal.run)), stack: ports.stackName },
  );
  await ports.codeHost.surfaces?.upsertComment(repository, pullRequest, marker, body);
}

/** Returns the reason if the command is refused. Rethrows transient errors so that the event is retried. */
async function applyToScope(ports: Ports, event: InboundEventOf<'issue_comment'>, command: LineCommandRequest, run: Run): Promise<Problem | undefined> {
  const { sender, receivedAt } = event;
  const start = `${event.id}#${run.scope}`;
  try {
    const by = { name: sender.login, through: 'github' } as const;
    if (command.verb === 'confirm') return void (await confirmLine(ports, runScope(run), command.line, { by, start, at: receivedAt }));
    await recordLineCommand(ports, run, command, by, start, receivedAt);
  } catch (error) {
    const problem = problemOf(error);
    if (isTransientProblem(problem)) throw error;
    return problem;
  }
  const { intent, repository, plan, environment, scope, commit, branch, pullRequest } = run;
  const { name, path } = plan;
  const fixed = { intent, repository, plan: { name, path }, environment, scope, commit, branch, triggeredBy: sender.login };
  const options = optionsForLineCommand({ busy: 'wait' }, command);
  await createRun(ports, start, { ...fixed, options, ...(pullRequest === undefined ? {} : { pullRequest }) });
  return undefined;
}
