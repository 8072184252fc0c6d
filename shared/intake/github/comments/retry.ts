import { together } from '../../../async/together.ts';
import { codedError, usageError } from '../../../errors/error.ts';
import { retryRun } from '../../../lifecycle/control/retry.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { hasEnded, isWaitingForEvent, phaseLabels } from '../../../model/phase/phase.ts';
import { isHeldBack } from '../../../model/promotion/promotion.ts';
import { checkWaitOf } from '../../../model/run/check-wait.ts';
import { type Run, type RunTarget, runAddress, runScope } from '../../../model/run/run.ts';
import { isInChain } from '../../../policy/promotion.ts';
import { formerPlans } from '../../../reporting/publish/github/run-deployment.ts';
import { readLink, readUpstream } from '../../../reporting/status/read-link.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { type Link, positionOf } from '../../../store/promotion/position.ts';
import { readStage } from '../../../store/promotion/stage.ts';
import { createRun, type NewRun } from '../../../store/runs/create-run.ts';
import { damagedRunsOf } from '../../../store/runs/latest-runs.ts';
import { readRun } from '../../../store/runs/run-store.ts';
import { keepPreviews } from '../triggers/preview-events.ts';
import { newestPerScope } from '../triggers/rerun.ts';
import { retryMergePreviews } from './merge-preview.ts';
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

/**
 * In a chain, a comment acts on an environment's last release, since the tip may not have reached it (P14).
 * Moves a new run of the tip to the commit that its environment has, if the tip has to wait. A release that is still open, or that failed
 * and can be repeated, comes first, because the command may be what it needs.
 */
export async function atCurrentCommit(ports: Ports, policy: Policy, run: NewRun): Promise<NewRun> {
  if (!isInChain(policy, run.environment)) return run;
  const link = await readLink(ports, run, { upstream: await readUpstream(ports.table, policy, run) });
  const { admitted, deferred } = link.stage;
  if (!deferred && !link.upstream) return run;
  const applied = link.head?.history.at(-1);
  const isPending = admitted && admitted.at >= (applied?.at ?? '') && canGoOn(link, admitted.commit);
  const commit = isPending ? admitted.commit : (applied?.sha ?? admitted?.commit);
  return commit === undefined ? run : { ...run, commit, options: { ...run.options, promoted: true } };
}

function canGoOn(link: Link, commit: string): boolean {
  const position = positionOf(link, commit);
  if (position.is !== 'ended') return position.is === 'open';
  const isDenied = link.runs.some(
    ({ id, progress }) => id === position.run && progress.problem?.code === 'RULE_DENIED',
  );
  return position.outcome === 'failed' && !isDenied;
}

/** The run to retry. If promotion held this run back, that is the release that the environment admitted last. */
async function releaseToRetry({ table }: Pick<Ports, 'table'>, run: Run): Promise<Run> {
  const admitted = isHeldBack(run) ? (await readStage(table, run)).admitted : undefined;
  return (admitted && (await readRun(table, admitted.run))) ?? run;
}
