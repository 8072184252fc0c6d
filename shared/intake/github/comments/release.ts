import type { CommentCommand } from '../../../../events/comments/comment-commands.ts';
import type { Selection } from '../../../../events/selection.ts';
import { authorizeActor } from '../../../approvals/decisions/authorize.ts';
import type { Advice } from '../../../errors/advice.ts';
import { LockkeeperError, type Problem, usageError } from '../../../errors/error.ts';
import { type LoadedPlan, loadPlan, protectedEnvironments } from '../../../lifecycle/plan/load-plan.ts';
import { selectLines } from '../../../lifecycle/plan/select-lines.ts';
import type { Purpose, Selected } from '../../../model/run/purpose/purpose.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { createRun, type NewRun } from '../../../store/runs/create-run.ts';
import { openScopes, replanMerge } from './merge-preview.ts';
import { attempt, type CommentRequest, refusal } from './request.ts';
import { closedError, defaultBranchScopes, findTarget, replyOf, selectScopes, startOf } from './scopes.ts';

const usage: Advice = [
  'Give `--only LINE` for each line. One stack line also takes `--target ADDRESS` and `--replace ADDRESS`.',
  'Put remarks below the command.',
  { verb: 'apply', when: 'On an open pull request', to: 'repeat the whole plan' },
];

/**
 * Handles the comment `plan|apply --only <line>`, for the pull request's previews or, once merged, for the default
 * branch. It needs write access, like `retry`. `--replace` deletes, so it is authorized like `recreate`. Without `--only`,
 * `plan` repeats the merge previews.
 */
export async function handleReleaseComment(
  ports: Ports,
  request: CommentRequest,
  { verb, selection, fault }: NonNullable<CommentCommand['release']>,
): Promise<string | undefined> {
  const { event, repository } = request;
  const isWholePlan = verb === 'plan' && !selection && fault === undefined;
  if (isWholePlan && (await replanMerge(ports, request))) return undefined;
  if (!selection) {
    const about = { pullRequest: event.comment.pullRequest, takesLineComments: true };
    return refusal(
      ports,
      request,
      usageError(fault ?? 'It needs --only with the id of a line.', ...usage).problem,
      about,
    );
  }
  const target = await findTarget(ports, request);
  const { pull, tip } = target;
  if (!pull.open && tip === undefined) throw closedError();
  const all =
    tip === undefined ? await openScopes(ports, request, pull, verb) : await defaultBranchScopes(ports, request, tip);
  const scopes = await withSelectedLines(ports, selectScopes(request, target, all), selection);
  if (verb === 'apply' && scopes.length > 1) throw ambiguous(scopes);
  const started = [];
  for (const { scope, loaded } of scopes) {
    if (verb === 'apply' && selection.replace) {
      const environments = [...new Set([scope.environment, ...protectedEnvironments(ports, scope, loaded)])];
      const by = { name: event.sender.login, through: 'github' } as const;
      // mutation-point: selection.authorize-replace
      await authorizeActor(ports, by, { repository, policy: loaded.policy, environments });
    }
    const run: NewRun = { ...scope, purpose: partialPurpose(verb, scope.purpose, { selection, replyTo: pull.number }) };
    started.push({ id: await createRun(ports, startOf(request, run), run), run });
  }
  return replyOf(request, target, started);
}

/** A partial merge preview keeps its purpose, and with it its read-only access. */
function partialPurpose(verb: 'plan' | 'apply', whole: Purpose, selected: Selected): Purpose {
  if (verb === 'apply') return { name: 'partial-release', ...selected };
  return 'branch' in whole ? { ...whole, ...selected } : { name: 'plan', ...selected };
}

interface SelectedScope {
  readonly scope: NewRun;
  readonly loaded: LoadedPlan;
}

/** The plans and environments that have every named line. @throws LockkeeperError with the best reason if none does. */
async function withSelectedLines(
  ports: Ports,
  scopes: readonly NewRun[],
  selection: Selection,
): Promise<SelectedScope[]> {
  const [found, problems]: [SelectedScope[], Problem[]] = [[], []];
  for (const scope of scopes) {
    let hasLine = true;
    const problem = await attempt(async () => {
      const plan = await loadPlan(ports, scope);
      hasLine = [...plan.lines.map(({ id }) => id), ...plan.inactive].some((id) => selection.only.includes(id));
      found.push({ scope, loaded: { ...plan, ...selectLines(ports, scope, selection, plan) } });
    });
    if (problem && hasLine) problems.unshift(problem);
    else if (problem) problems.push(problem);
  }
  if (found.length === 0) throw new LockkeeperError(problems[0] as Problem);
  return found;
}

function ambiguous(scopes: readonly SelectedScope[]): LockkeeperError {
  const names = scopes.map(({ scope }) => `${scope.plan.name} in ${scope.environment}`).join(', ');
  return usageError(`The command would apply ${names}.`, 'Select one with --env or --plan.');
}
