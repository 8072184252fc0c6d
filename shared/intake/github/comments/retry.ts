import { together } from '../../../async/together.ts';
import { codedError, usageError } from '../../../errors/error.ts';
import { retryRun } from '../../../lifecycle/control/retry.ts';
import { hasEnded, isWaitingForEvent, phaseLabels } from '../../../model/phase/phase.ts';
import { isHeldBack } from '../../../model/promotion/promotion.ts';
import { checkWaitOf } from '../../../model/run/check-wait.ts';
import type { Run, RunTarget } from '../../../model/run/run.ts';
import { runAddress, runScope } from '../../../model/run/run-scope.ts';
import { formerPlans } from '../../../reporting/publish/github/former-plans.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { createRun } from '../../../store/runs/create-run.ts';
import { damagedRunsOf } from '../../../store/runs/latest-runs.ts';
import { keepPreviews } from '../triggers/preview-events.ts';
import { newestPerScope } from '../triggers/rerun.ts';
import { retryMergePreviews } from './merge-preview.ts';
import { releaseToRetry } from './promotion.ts';
import type { CommentRequest } from './request.ts';
import { closedError, findTarget, replyOf, runsOf, selectScopes, startOf } from './scopes.ts';

/**
 * Handles the comment `retry` by retrying every plan that did not succeed. If all did, an open pull request runs them again. A closed one retries
 * its failed clean-up, and a merged one also the default branch's tip.
 */
export async function handleRetryComment(ports: Ports, request: CommentRequest): Promise<string | undefined> {
  const { event, repository } = request;
  const target = await findTarget(ports, request);
  const { pull, tip } = target;
  const own = await runsOf(ports, request, pull.head.sha, pull.number);
  const candidates = pull.open ? own : newestPerScope(own).filter((run) => run.kind === 'destroy' && hasFailed(run));
  if (tip !== undefined)
    candidates.push(...(await together((await runsOf(ports, request, tip)).map((run) => releaseToRetry(ports, run)))));
  else if (!pull.open && candidates.length === 0) throw closedError();
  // The runs of a preview that has been idle for long may be too old to be listed.
  const unlisted = (await keepPreviews(ports, repository, pull, Date.parse(event.receivedAt))).filter(
    (preview) => !candidates.some((run) => runScope(run) === runScope(preview)),
  );
  const all = [...candidates, ...unlisted];
  if (pull.open && all.length === 0 && (await retryMergePreviews(ports, request, pull))) return undefined;
  if (all.length === 0) await refuseDamagedRun(ports, request, tip ?? pull.head.sha);
  const selected = new Set(
    selectScopes(request, target, pull.open ? await withoutFormerPlans(ports, request, all) : all),
  );
  const previews = unlisted.filter((preview) => selected.has(preview));
  for (const preview of previews) {
    const asked = { purpose: { name: 'release' }, triggeredBy: event.sender.login, options: { busy: 'wait' } } as const;
    await createRun(ports, startOf(request, preview), { ...preview, ...asked });
  }
  const runs = candidates.filter((run) => selected.has(run));
  const newest = newestPerScope(runs);
  const preferences = [
    newest.filter((run) => hasFailed(run) || hasExpired(run)),
    pull.open ? newestPerScope(runs.filter(hasEnded)) : [],
    newest.filter(isWaitingForEvent),
  ];
  const chosen = preferences.find((some) => some.length > 0);
  if (!chosen && previews.length > 0) return undefined;
  if (!chosen) throw nothingToRetry(newest);
  const started = [];
  for (const run of chosen)
    started.push({ id: await retryRun(ports, { ...run, repository }, startOf(request, run), event.sender.login), run });
  return replyOf(request, target, started);
}

/** @throws LockkeeperError RECEIPT_CORRUPT if the commit has a damaged run, which listings leave out. */
async function refuseDamagedRun({ table }: Ports, { repository }: CommentRequest, commit: string): Promise<void> {
  const [id] = await damagedRunsOf(table, repository.id, commit);
  if (id === undefined) return;
  throw codedError(
    'RECEIPT_CORRUPT',
    `Run ${id.slice(0, 12)} of commit ${commit.slice(0, 7)} is damaged and cannot be retried.`,
    'Push a new commit to start a new run. The damaged run does not block it.',
  );
}

/** A renamed plan has runs at the same commit under both names. */
async function withoutFormerPlans<T extends RunTarget>(
  ports: Ports,
  { repository }: CommentRequest,
  targets: readonly T[],
): Promise<readonly T[]> {
  if (new Set(targets.map(({ plan }) => plan.name)).size < 2) return targets;
  const isFormer = formerPlans(ports, repository);
  const former = await together(targets.map((target) => isFormer(runAddress(target))));
  return former.includes(false) ? targets.filter((_, at) => !former[at]) : targets;
}

const hasFailed = (run: Run): boolean => hasEnded(run) && run.outcome !== 'complete' && run.outcome !== 'skipped';
const hasExpired = (run: Run): boolean => hasEnded(run) && run.settings.previewState?.state === 'expired';

function stateOf(run: Run): string {
  if (checkWaitOf(run)) return 'waits for its checks';
  if (isHeldBack(run)) return 'waits for promotion';
  return hasEnded(run) ? 'succeeded' : `is ${phaseLabels[run.phase]}`;
}

function nothingToRetry(runs: readonly Run[]): Error {
  const states = runs.map((run) => `${run.plan.name} in ${run.environment} ${stateOf(run)}`);
  const hint = runs.every(hasEnded)
    ? 'To repeat a run that succeeded, use Re-run on its check.'
    : 'See the checks of that commit.';
  return usageError(
    `No release of commit ${runs[0]?.commit.slice(0, 7)} has failed: ${states.join(', ')}.`,
    `${hint} To retry any other run, add its id to the comment.`,
  );
}
