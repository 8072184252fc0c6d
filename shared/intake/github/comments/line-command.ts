import type { LineCommandRequest } from '../../../../events/line-command.ts';
import { together } from '../../../async/together.ts';
import { type Problem, usageError } from '../../../errors/error.ts';
import { runScope } from '../../../model/run/run.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import type { NewRun } from '../../../store/runs/create-run.ts';
import { confirmLine, findStep } from '../../requests/confirm-line.ts';
import { authorizeLineCommand, startLineCommand } from '../../requests/record-line-command.ts';
import { attempt, type CommentRequest, refusal } from './request.ts';
import { atCurrentCommit } from './retry.ts';
import {
  closedError,
  defaultBranchScopes,
  findTarget,
  ownScopes,
  refuseNamesInText,
  replyOf,
  selectScopes,
  startOf,
} from './scopes.ts';

/**
 * Handles the comment `adopt|accept|reconcile|recreate <line>`. Records the command and starts a run in each plan and environment that has the
 * line. `confirm <line>` resumes the waiting run instead, which may be the clean-up of a closed pull request.
 */
export async function handleLineComment(
  ports: Ports,
  request: CommentRequest,
  command: LineCommandRequest,
): Promise<string | undefined> {
  const target = await findTarget(ports, request);
  const { pull, tip } = target;
  const hasOwn = pull.open || command.verb === 'confirm';
  if (!hasOwn && tip === undefined) throw closedError();
  const all = [
    ...(tip === undefined
      ? []
      : await defaultBranchScopes(ports, request, tip, (...of) => atCurrentCommit(ports, ...of))),
    ...(hasOwn ? await ownScopes(ports, request, pull) : []),
  ];
  await refuseNamesInText(ports, request, all, command.line);
  const selected = selectScopes(request, target, all);
  const [started, refusals]: [{ id: string; run: NewRun }[], { run: NewRun; problem: Problem }[]] = [[], []];
  for (const run of tip === undefined ? selected : await inOneEnvironment(ports, command, selected)) {
    const problem = await attempt(async () =>
      started.push({ id: await applyToScope(ports, request, command, run), run }),
    );
    if (problem) refusals.push({ run, problem });
  }
  // A line is rarely in every plan, so usage errors matter only if no plan has anything else to say.
  const serious = refusals.filter(({ problem }) => problem.code !== 'USAGE');
  const shown = serious.length > 0 || started.length > 0 ? serious : refusals.slice(0, 1);
  const texts = shown.map(({ run, problem }) => {
    const { environment, pullRequest, branch } = run;
    const about = {
      environment,
      pullRequest,
      branch,
      plan: run.plan.path,
      line: command.line,
      takesLineComments: true,
    };
    return refusal(ports, request, problem, about, started.length + shown.length > 1 ? run : undefined);
  });
  return replyOf(request, target, started, texts);
}

/** A recreated resource or a confirmed step cannot be taken back, so on a merged pull request one comment must not reach several environments. */
async function inOneEnvironment(
  ports: Ports,
  { verb, line, others = [] }: LineCommandRequest,
  scopes: readonly NewRun[],
): Promise<readonly NewRun[]> {
  if (verb !== 'recreate' && verb !== 'confirm') return scopes;
  const affected: NewRun[] = [];
  for (const run of scopes) {
    if (verb === 'confirm')
      await attempt(async () => 'manual' in (await findStep(ports, runScope(run), line)) && affected.push(run));
    else if (
      (await together([line, ...others].map((id) => readLedgerLine(ports.table, runScope(run), id)))).some(Boolean)
    )
      affected.push(run);
  }
  const environments = [...new Set(affected.map(({ environment }) => environment))];
  if (environments.length > 1)
    throw usageError(
      `The command would act on several environments: ${environments.join(', ')}.`,
      'Select one with --env.',
    );
  return affected.length > 0 ? affected : scopes;
}

/** Returns the id of the run that was started or resumed. */
async function applyToScope(
  ports: Ports,
  request: CommentRequest,
  command: LineCommandRequest,
  run: NewRun,
): Promise<string> {
  const { sender, receivedAt } = request.event;
  const [start, by] = [startOf(request, run), { name: sender.login, through: 'github' } as const];
  const origin = { by, start, at: receivedAt };
  if (command.verb === 'confirm') return confirmLine(ports, runScope(run), command.line, origin);
  await authorizeLineCommand(ports, run, command, origin);
  return startLineCommand(ports, run, command, origin);
}
