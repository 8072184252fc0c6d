import type { CommentCommand } from '../../../../events/comments/comment-commands.ts';
import { usageError } from '../../../errors/error.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { isAwaitingApproval } from '../../../model/phase/phase.ts';
import { hasPurpose, purposeIf } from '../../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { followsBranch, type Run, runScope } from '../../../model/run/run.ts';
import { mainScope } from '../../../plan/scope.ts';
import { channelsOf } from '../../../policy/policy.ts';
import { startedText } from '../../../render/github/comment-reply.ts';
import { releaseName } from '../../../render/text/commit-text.ts';
import { inConsole } from '../../../render/text/console-page.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { loadPolicy } from '../../../store/repositories/load-policy.ts';
import { findRun } from '../../../store/runs/find-run.ts';
import { recentRuns } from '../../../store/runs/latest-runs.ts';
import { readIntactRun } from '../../../store/runs/run-store.ts';
import { listed } from '../../../text/quoted.ts';
import { endedInOrder, gatesAhead, recordHotfix } from '../../requests/record-hotfix.ts';
import { type CommentRequest, commenterOf } from './request.ts';

/**
 * Handles the comment `hotfix [<run>] <reason>`. Without a run, it covers the pull request's commit in one environment.
 */
export async function handleHotfixComment(
  ports: Ports,
  request: CommentRequest,
  { run: named, skip }: NonNullable<CommentCommand['hotfix']>,
): Promise<string> {
  const { event, repository, posted } = request;
  const policy = await loadPolicy(ports, repository);
  const runs = named ? [await findRun(ports, repository.id, named)] : await waitingRuns(ports, policy, request);
  const person = commenterOf(event);
  const hotfix = { person, reason: posted.reason ?? '', skip, at: event.receivedAt, start: event.id };
  const started = [];
  for (const run of runs) started.push({ id: await recordHotfix(ports, policy, run, hotfix), run });
  return startedText(event, started, inConsole(ports, repository));
}

/** @throws LockkeeperError USAGE unless the commit waits in exactly one environment. */
async function waitingRuns(ports: Ports, policy: Policy, request: CommentRequest): Promise<Run[]> {
  const runs = (await newestRuns(ports, request)).filter(
    (run) => gatesAhead(policy, run).length > 0 || run.approval.hotfixes?.[0]?.start === request.event.id,
  );
  const environments = [...new Set(runs.map(({ environment }) => environment))].sort();
  if (environments.length === 1) return runs;
  throw environments.length === 0
    ? await nothingWaits(ports, policy, request)
    : usageError(`The commit waits in ${listed(environments)}.`, 'Post the comment again with --env and one of them.');
}

const maxNamedRuns = 3;

/** The error lists other waiting runs, such as an undo. They get no hotfix, because it could release what the approver has not seen. */
async function nothingWaits(ports: Ports, policy: Policy, { event, repository }: CommentRequest): Promise<Error> {
  const { pullRequest, only: { env } = {} } = event.comment;
  const isMerged = (await ports.codeHost.pullRequest(repository, pullRequest))?.merged;
  const recent = (await recentRuns(ports.table, repository.id)).filter(
    (run) =>
      (isMerged ? run.scope === mainScope : run.pullRequest === pullRequest) &&
      (env ?? run.environment) === run.environment &&
      !traitsOf(run).onlyReads,
  );
  const waiting = [...Map.groupBy(recent, runScope).values()]
    .flatMap((runs) => runs.filter((run, at) => isAwaitingApproval(run) || (at === 0 && endedInOrder(run))))
    .filter((run) => gatesAhead(policy, run).length > 0)
    .slice(0, maxNamedRuns);
  const [first] = waiting;
  if (!first)
    return usageError(
      'No run of this pull request’s commit waits for promotion or for a release window.',
      isMerged
        ? { verb: 'status', to: 'see what waits' }
        : 'Post the comment again after the merge, or name a run that waits before the reason.',
    );
  const names = waiting.map(
    (run) => `run ${run.id.slice(0, 12)} (${traitsOf(run).word} in ${run.environment}, commit ${releaseName(run)})`,
  );
  return usageError(
    `The newest run of this pull request’s commit is not waiting. A hotfix can cover ${names.join(' or ')}.`,
    'Name the run before the reason.',
    { verb: 'hotfix', run: first.id, through: channelsOf(policy, [first.environment]), when: 'For example' },
  );
}

/** Each scope's newest run of the merge commit, or of the head while the pull request is open. A rollback counts where it was requested. */
async function newestRuns(ports: Ports, { event, repository, posted }: CommentRequest): Promise<Run[]> {
  const { pullRequest, only: { plan, env } = {} } = event.comment;
  const recent = await recentRuns(ports.table, repository.id);
  const pull = await ports.codeHost.pullRequest(repository, pullRequest);
  const commit = pull?.merged ? await findMergeCommit(ports, recent, pullRequest) : pull?.head.sha;
  // A comment that arrives late must not cover a commit that was pushed after it. GitHub's times are whole seconds.
  // mutation-point: hotfix.comment-time
  const writtenBy = Date.parse(posted.at) + 1000;
  const ofCommit = recent.filter(
    (run) =>
      (hasPurpose(run, 'rollback') ? purposeIf(run, 'rollback')?.replyTo === pullRequest : run.commit === commit) &&
      (run.request.intent === 'follow' || run.request.intent === 'apply') &&
      Date.parse(run.request.startedAt) <= writtenBy &&
      (env === undefined || env === run.environment) &&
      (plan === undefined || plan === run.plan.name || plan === run.plan.path),
  );
  const newest = [...Map.groupBy(ofCommit, runScope).values()].flatMap((runs) => runs.slice(0, 1));
  return (await Promise.all(newest.map(({ id }) => readIntactRun(ports.table, id)))).filter((run) => run !== undefined);
}

/** Each costs a request to GitHub. An older commit's run can be named in the comment. */
const maxCommitsSearched = 30;

export async function findMergeCommit(
  ports: Ports,
  recent: readonly Run[],
  pullRequest: number,
): Promise<string | undefined> {
  // GitHub also names the pull request for its head and its inner commits, which a preview or a user may have run.
  const pushedFirst = recent
    .filter((run) => run.scope === mainScope && !traitsOf(run).isUnmerged)
    .toSorted((left, right) => Number(followsBranch(right)) - Number(followsBranch(left)));
  const releases = new Map(pushedFirst.map((run) => [run.commit, run]));
  for (const { repository, commit } of [...releases.values()].slice(0, maxCommitsSearched))
    if ((await ports.codeHost.mergedPullRequest(repository, commit)) === pullRequest) return commit;
  return undefined;
}
