/** Selects the plans and environments that a comment acts on. */

import { together } from '../../../async/together.ts';
import { usageError } from '../../../errors/error.ts';
import { loadPlan } from '../../../lifecycle/plan/load-plan.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { type Run, runScope } from '../../../model/run/run.ts';
import { planFileAt } from '../../../plan/plan-path.ts';
import { runsFor } from '../../../policy/policy.ts';
import type { PullRequest } from '../../../ports/code-host.ts';
import { startedText } from '../../../render/github/comment-reply.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { loadPolicy } from '../../../store/repositories/load-policy.ts';
import { type NewRun, runIdOf } from '../../../store/runs/create-run.ts';
import { quoted } from '../../../text/quoted.ts';
import { buildDefaultBranchRun, triggerOf } from '../../requests/trigger.ts';
import { listEventRuns, newestPerScope } from '../triggers/rerun.ts';
import { attempt, type CommentRequest } from './request.ts';

export interface CommentTarget {
  readonly pull: PullRequest;
  /** The default branch's tip, if the pull request was merged into it. Commands act on the tip, so that no older commit is released (P6). */
  readonly tip?: string;
}

export async function findTarget(
  { codeHost }: Pick<Ports, 'codeHost'>,
  { event, repository }: CommentRequest,
): Promise<CommentTarget> {
  const pull = await codeHost.pullRequest(repository, event.comment.pullRequest);
  if (!pull) throw usageError('GitHub did not find this pull request.', 'Post the comment again.');
  const tip = pull.open ? undefined : await codeHost.branchTip(repository, repository.defaultBranch);
  const isMerged = pull.merged && pull.base === repository.defaultBranch;
  if (tip !== undefined && (isMerged || (await codeHost.mergedPullRequest(repository, tip)) === pull.number))
    return { pull, tip };
  if (pull.head.fork)
    throw usageError(
      'Lockkeeper does not run the plans of a fork.',
      'Push the branch to this repository, or post the command after the merge.',
    );
  return { pull };
}

export const closedError = (): Error =>
  usageError(
    'This pull request is closed and was not merged into the default branch.',
    'Reopen it, or post the command on a merged pull request.',
  );

/** Runs of the default branch do not report on this pull request, so the reply names them before the refusals. */
export function replyOf(
  request: CommentRequest,
  { tip }: CommentTarget,
  started: StartedRuns,
  refusals: string[] = [],
): string | undefined {
  const announced = tip !== undefined && started.length > 0 ? [startedText(request.event, started, request)] : [];
  return [...announced, ...refusals].join('\n') || undefined;
}

type StartedRuns = Parameters<typeof startedText>[1];

/** The idempotency key of the run that a comment starts in a scope. */
export const startOf = ({ event }: CommentRequest, { scope }: Pick<Run, 'scope'>): string => `${event.id}#${scope}`;

/** A commit's event runs, newest first. Leaves out those that this comment started, so that a repeated event makes the same choice. */
export async function runsOf(
  ports: Pick<Ports, 'table'>,
  request: CommentRequest,
  commit: string,
  pullRequest?: number,
): Promise<Run[]> {
  const runs = await listEventRuns(
    ports,
    request.repository,
    (run) => run.commit === commit && run.pullRequest === pullRequest,
  );
  return runs.filter((run) => run.id !== runIdOf(startOf(request, run), run));
}

/** One new run for each plan and environment of the pull request's head commit. */
export async function ownScopes(
  ports: Pick<Ports, 'table'>,
  request: CommentRequest,
  { head, number }: PullRequest,
): Promise<NewRun[]> {
  const common = {
    purpose: { name: 'release' },
    repository: request.repository,
    pullRequest: number,
    triggeredBy: request.event.sender.login,
    options: { busy: 'wait' },
  } as const;
  return newestPerScope(await runsOf(ports, request, head.sha, number)).map(
    ({ plan: { name, path }, environment, scope, commit, branch }) => ({
      ...common,
      ...{ plan: { name, path }, environment, scope, commit, branch },
    }),
  );
}

/** One new run for each plan and environment that a push of the tip would release. */
export async function defaultBranchScopes(
  ports: Ports,
  { event, repository }: CommentRequest,
  tip: string,
  adjust?: (policy: Policy, run: NewRun) => Promise<NewRun>,
): Promise<NewRun[]> {
  const { defaultBranch } = repository;
  const runs: NewRun[] = [];
  const policy = await loadPolicy(ports, repository);
  for (const each of runsFor(policy, { kind: 'push', branch: defaultBranch, defaultBranch }))
    if (await planFileAt(ports.codeHost, repository, each.path, tip))
      runs.push(buildDefaultBranchRun(triggerOf(event), repository, each, tip));
  return adjust ? together(runs.map((run) => adjust(policy, run))) : runs;
}

/** Applies `--plan` and `--env`. @throws LockkeeperError USAGE if nothing is left. */
export function selectScopes<Scope extends Pick<NewRun, 'plan' | 'environment'>>(
  { event }: CommentRequest,
  { tip }: CommentTarget,
  all: readonly Scope[],
): Scope[] {
  if (all.length === 0 && tip !== undefined)
    throw usageError(`The default branch’s latest commit, ${tip.slice(0, 7)}, has no release that a push started.`, {
      verb: 'status',
      to: 'see whether a user released it',
      note: 'If not, check that it has a plan file, and that the policy releases it on push.',
    });
  if (all.length === 0)
    throw usageError('This pull request’s latest commit has no run.', 'Push a commit or re-run the checks.');
  const { plan, env } = event.comment.only ?? {};
  const selected = all.filter(
    (scope) =>
      (env ?? scope.environment) === scope.environment &&
      (plan === undefined || [scope.plan.name, scope.plan.path].includes(plan)),
  );
  if (selected.length > 0) return selected;
  const names = all.map((scope) => `${scope.plan.name} in ${scope.environment}`).join(', ');
  const hint = 'Correct --plan or --env.';
  throw usageError(`No plan and environment match the flags. This comment can act on ${names}.`, hint);
}

/** @throws LockkeeperError USAGE if the text after the command names a line, plan or environment, since it may then be part of the command. */
export async function refuseNamesInText(
  ports: Ports,
  { posted }: CommentRequest,
  scopes: readonly NewRun[],
  line: string | undefined,
): Promise<void> {
  const words = posted.trailing?.map((word) => word.toLowerCase()).filter((word) => word !== line) ?? [];
  for (const run of words.length === 0 ? [] : scopes) {
    const ledger = await readLedger(ports.table, runScope(run));
    const names = [run.environment, run.plan.name, run.plan.path, ...ledger.map((recorded) => recorded.line)];
    await attempt(async () => names.push(...(await loadPlan(ports, run)).lines.map(({ id }) => id)));
    const named = names.find((name) => words.includes(name.toLowerCase()));
    if (named !== undefined)
      throw usageError(
        `The text after the command names ${quoted(named)}, so it is unclear what the command should act on.`,
        'Post one comment for each line, with remarks below the command. --plan and --env narrow the selection.',
      );
  }
}
