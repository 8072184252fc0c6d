import type { CommentCommand } from '../../../../events/comments/comment-commands.ts';
import { authorizeRemoval } from '../../../approvals/decisions/authorize.ts';
import { usageError } from '../../../errors/error.ts';
import type { Purpose } from '../../../model/run/purpose/purpose.ts';
import { runScope } from '../../../model/run/run.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { loadPolicy } from '../../../store/repositories/load-policy.ts';
import { createRun, type NewRun } from '../../../store/runs/create-run.ts';
import { quoted } from '../../../text/quoted.ts';
import { selectForRemoval } from '../../../workflows/release/prepare-removal.ts';
import { attempt, type CommentRequest, refusal } from './request.ts';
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
 * Handles the comment `prune [<line> | --all]`. Starts a prune in each plan and environment that has such orphans. Without an argument it only
 * lists them. Only approvers may prune protected resources, and the run still requires approval.
 */
export async function handlePruneComment(
  ports: Ports,
  request: CommentRequest,
  { line, all }: NonNullable<CommentCommand['prune']>,
): Promise<string | undefined> {
  const { event, repository } = request;
  const target = await findTarget(ports, request);
  const { pull, tip } = target;
  if (!pull.open && tip === undefined) throw closedError();
  const scopes =
    tip === undefined ? await ownScopes(ports, request, pull) : await defaultBranchScopes(ports, request, tip);
  await refuseNamesInText(ports, request, scopes, line);
  const purpose: Purpose = line === undefined ? { name: all ? 'prune' : 'list-orphans' } : { name: 'prune', line };
  const prunes = await Promise.all(
    selectScopes(request, target, scopes).map(async (scope) => {
      const run: NewRun = { ...scope, purpose, options: { busy: 'wait' } };
      return { run, orphans: selectForRemoval({ request: run }, await readLedger(ports.table, runScope(run))) };
    }),
  );
  const withOrphans = prunes.filter(({ orphans }) => orphans.length > 0);
  // A run would report on the pull request that merged the tip, which may be another one.
  if (withOrphans.length === 0 && tip !== undefined)
    throw usageError(
      `The default branch has no orphaned resources${line === undefined ? '' : ` in line ${quoted(line)}`}.`,
      'A resource becomes an orphan once a plan without it is released whole. A dashboard request or `--only` releases only a part, so prune after the next merge has been released.',
    );
  const [started, refusals]: [{ id: string; run: NewRun }[], string[]] = [[], []];
  const by = { name: event.sender.login, through: 'github' } as const;
  // With no orphans anywhere, the runs say so. They first wait for an apply in progress, which may leave some.
  for (const { run, orphans } of withOrphans.length > 0 ? withOrphans : prunes) {
    const problem =
      purpose.name === 'prune' &&
      (await attempt(async () => authorizeRemoval(ports, by, run, await loadPolicy(ports, repository), orphans)));
    if (problem) refusals.push(refusal(ports, request, problem, {}, prunes.length > 1 ? run : undefined));
    else started.push({ id: await createRun(ports, startOf(request, run), run), run });
  }
  return replyOf(request, target, started, refusals);
}
