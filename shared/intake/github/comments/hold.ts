/** The comments `hold` and `unhold`, and a `reject` that has no request to act on. */

import { readerAt } from '../../../advice/reader.ts';
import { linesIfValid, newlyDeclared } from '../../../approvals/gate/declared-values.ts';
import { isReleased, readReleasedCommit } from '../../../approvals/gate/is-released.ts';
import type { Advice } from '../../../errors/advice.ts';
import { LockkeeperError, type Problem, usageError } from '../../../errors/error.ts';
import { isActive } from '../../../model/approval/hold.ts';
import type { Policy } from '../../../model/config/policy.ts';
import type { PlanSource } from '../../../model/run/purpose/purpose.ts';
import { mainScope } from '../../../plan/scope.ts';
import { environmentPolicy, environmentsIn, isProtected } from '../../../policy/policy.ts';
import { isPushed } from '../../../policy/promotion.ts';
import { holdReplyText } from '../../../render/github/comment-reply.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { listPendingApprovals } from '../../../store/approvals/find-request.ts';
import { listHolds } from '../../../store/holds/holds.ts';
import { isOnBranch } from '../../../store/repositories/branch-order.ts';
import { loadPolicy } from '../../../store/repositories/load-policy.ts';
import { recentRuns } from '../../../store/runs/latest-runs.ts';
import { listed } from '../../../text/quoted.ts';
import { holdAndAnnounce, voteAndAnnounce } from '../../requests/change-holds.ts';
import { answerOf, type HoldResult } from '../../requests/hold-command.ts';
import type { NewHold } from '../../requests/record-hold.ts';
import { listedPlan } from '../../requests/stored-plans.ts';
import { findMergeCommit } from './hotfix.ts';
import { attempt, type CommentRequest, commenterOf, writtenAt } from './request.ts';

export async function handleHoldComment(ports: Ports, request: CommentRequest): Promise<string> {
  const policy = await loadPolicy(ports, request.repository);
  const { env, reason } = holdArguments(request, policy);
  const merged = await mergedCommit(ports, request);
  if (env === undefined && !merged)
    throw usageError(
      'This pull request is not merged, so it has no commit to hold.',
      'To stop its change, reject its plan. To hold an environment, post the comment again with --env.',
    );
  if (env === undefined && merged?.commit === undefined)
    throw usageError(
      `This pull request’s merge is not on ${request.repository.defaultBranch}, so no hold was set.`,
      'Comment on the pull request that brings it there. To hold an environment, post the comment again with --env.',
    );
  const environments = env === undefined ? await headedFor(ports, request, policy, merged?.commit) : [env];
  if (environments.length === 0)
    throw usageError(
      'This pull request’s commit is not on its way to any environment. It may be released already.',
      'To stop later releases, post the comment again with --env. To take a release back, post a `rollback` comment with --env.',
    );
  return hold(ports, request, policy, environments, { commit: merged?.commit, reason });
}

/** In `hold staging`, the word selects the environment. Taking it for the reason would hold a different environment. @throws LockkeeperError USAGE */
function holdArguments({ event, posted }: CommentRequest, policy: Policy): { env: string | undefined; reason: string } {
  const [env, { ifEnvironment, reason = '' }] = [event.comment.only?.env, posted];
  const named = environmentsIn(policy).find((name) => name.toLowerCase() === ifEnvironment?.word.toLowerCase());
  if (!ifEnvironment || named === undefined) return { env, reason };
  if ((env ?? named) === named) return { env: named, reason: ifEnvironment.reason };
  throw usageError(`The comment names ${named}, and another environment in --env.`, 'Post one comment for each.');
}

/** Turns a `reject` without a digest into a hold. Returns undefined if the commit has a request, or no environment still has to release it. */
export async function holdInsteadOfRejecting(ports: Ports, request: CommentRequest): Promise<string | undefined> {
  const { event, repository, posted } = request;
  const commit = (await mergedCommit(ports, request))?.commit;
  if (commit === undefined) return undefined;
  if ((await listPendingApprovals(ports, repository.id)).some(({ run }) => run.commit === commit)) return undefined;
  const policy = await loadPolicy(ports, repository);
  const environments = await headedFor(ports, request, policy, commit);
  if (environments.length === 0) return undefined;
  const reason = /[\p{L}\p{N}]/u.test(posted.reason ?? '') ? posted.reason : undefined;
  const why = reason ?? `rejected on pull request #${event.comment.pullRequest}`;
  const lead = `Commit ${commit.slice(0, 7)} has no approval request to reject yet, so Lockkeeper set a hold.`;
  // As after a rejected request, the hold refuses every value that is new since the last release, including those of earlier commits.
  const refuse = async (plan: PlanSource, environment: string): Promise<string[]> =>
    newlyDeclared(
      ports,
      { repository, plan, environment, scope: mainScope, commit, branch: repository.defaultBranch },
      commit,
      environment,
      {
        since: await readReleasedCommit(ports, repository, { plan: plan.name, environment, scope: mainScope }),
        isUnplanned: true,
      },
    );
  const unread = await unreadPlanTexts(ports, request, policy, commit, environments[0] as string);
  return hold(ports, request, policy, environments, { commit, reason: why, refuse }, [lead, ...unread]);
}

async function unreadPlanTexts(
  ports: Ports,
  { repository }: CommentRequest,
  { plans }: Policy,
  commit: string,
  environment: string,
): Promise<string[]> {
  const at = { repository, environment, scope: mainScope, commit, branch: repository.defaultBranch };
  const texts: string[] = [];
  for (const plan of plans)
    if (!(await linesIfValid(ports, { ...at, plan }, commit)))
      texts.push(
        `Its ${plan.path} is invalid, so the hold cannot remember its values. Reject the commit that repairs the file too, if it keeps them.`,
      );
  return texts;
}

export async function handleUnholdComment(ports: Ports, request: CommentRequest): Promise<string> {
  const { event, repository } = request;
  const { env, plan } = event.comment.only ?? {};
  const policy = await loadPolicy(ports, repository);
  const at = writtenAt(request);
  const environments = env === undefined ? await heldEnvironments(ports, request, policy, at) : [env];
  if (environments.length === 0) return holdReplyText(event, ['No environment is held. Nothing changed.']);
  const vote = { person: commenterOf(event), at, plan };
  return inEach(ports, request, environments, (environment) =>
    voteAndAnnounce(ports, { repository, policy, environment }, { ...vote, covers: (held) => held.at <= at }),
  );
}

function hold(
  ports: Ports,
  request: CommentRequest,
  policy: Policy,
  environments: readonly string[],
  what: Pick<NewHold, 'commit' | 'reason' | 'refuse'>,
  lead: readonly string[] = [],
): Promise<string> {
  const { event, repository } = request;
  const asked = { person: commenterOf(event), start: event.id, plan: event.comment.only?.plan, ...what };
  const set = (environment: string) => holdAndAnnounce(ports, { repository, policy, environment }, asked);
  return inEach(ports, request, environments, set, lead);
}

/** A user may be an approver of only some of the environments. @throws LockkeeperError if all of them refuse. */
async function inEach(
  ports: Ports,
  { event }: CommentRequest,
  environments: readonly string[],
  act: (environment: string) => Promise<HoldResult>,
  lead: readonly string[] = [],
): Promise<string> {
  const [texts, refusals]: [Advice[], Problem[]] = [lead.map((text) => [text]), []];
  for (const environment of environments) {
    const problem = await attempt(async () => texts.push(...(await act(environment)).texts));
    if (!problem) continue;
    refusals.push(problem);
    texts.push([`Nothing changed in ${environment}. ${ports.redactor.mask(problem.message)}`]);
  }
  if (refusals[0] && refusals.length === environments.length) throw new LockkeeperError(refusals[0]);
  return holdReplyText(event, answerOf({ holds: [], texts }, readerAt(ports, 'comment')).texts);
}

/** Undefined while the pull request is not merged. It may have no `commit` if the default branch lacks its merge. */
export async function mergedCommit(
  ports: Ports,
  { event: { comment }, repository }: CommentRequest,
): Promise<{ readonly commit: string | undefined } | undefined> {
  const { merged, mergedAs } = (await ports.codeHost.pullRequest(repository, comment.pullRequest)) ?? {};
  if (!merged) return undefined;
  // No run has the commit if its push is late, or if a merge queue pushed several at once.
  const tip = mergedAs && (await ports.codeHost.defaultTip(repository));
  if (mergedAs && tip && (await isOnBranch(ports, { repository }, mergedAs, tip))) return { commit: mergedAs };
  return { commit: await findMergeCommit(ports, await recentRuns(ports.table, repository.id), comment.pullRequest) };
}

/** The protected environments that have yet to release the commit, or else the unprotected ones. */
async function headedFor(
  ports: Ports,
  { event, repository }: CommentRequest,
  policy: Policy,
  commit: string | undefined,
): Promise<string[]> {
  const named = listedPlan(policy.plans, event.comment.only?.plan ?? '');
  async function lacksCommit(plan: string, environment: string): Promise<boolean> {
    if (!isPushed(policy, plan, environment) && !environmentPolicy(policy, environment).after) return false;
    return !(await isReleased(ports, repository, { plan, environment, scope: mainScope, commit }));
  }
  const ahead = new Set<string>();
  for (const environment of environmentsIn(policy))
    for (const { name } of named ? [named] : policy.plans)
      if (!ahead.has(environment) && (await lacksCommit(name, environment))) ahead.add(environment);
  const guarded = [...ahead].filter((environment) => isProtected(policy, environment));
  return guarded.length > 0 ? guarded : [...ahead];
}

/** @throws LockkeeperError USAGE if several environments are held, for different causes. */
async function heldEnvironments(
  { table }: Ports,
  { event, repository }: CommentRequest,
  policy: Policy,
  at: string,
): Promise<string[]> {
  const all = await Promise.all(
    environmentsIn(policy).map((environment) => listHolds(table, repository.id, environment)),
  );
  const holds = all
    .flat()
    .filter((held) => held.scope === mainScope)
    .filter(
      (held) => isActive(held) || held.votes.some((vote) => vote.at === at && vote.person.name === event.sender.login),
    );
  const environments = [...new Set(holds.map(({ environment }) => environment))];
  if (environments.length <= 1 || new Set(holds.map(({ id }) => id)).size === 1) return environments;
  throw usageError(`${listed(environments)} are held.`, 'Post the comment again with --env and one of them.');
}
