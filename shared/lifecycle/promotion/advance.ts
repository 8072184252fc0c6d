/** The step of a promotion record: ends a soak that is due, and starts the runs whose turn has come (P14). */

import { problemOf, unlessUnreadable } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Policy } from '../../model/config/policy.ts';
import { hasEnded, isAwaitingApproval, isWaitingForEvent } from '../../model/phase/phase.ts';
import { hasArrived } from '../../model/promotion/position.ts';
import { type Candidate, isHeld, nextStepAt } from '../../model/promotion/promotion.ts';
import { checkWaitOf } from '../../model/run/check-wait.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { RunOptions } from '../../model/run/purpose/purpose.ts';
import { isVerification } from '../../model/run/purpose/selection.ts';
import { type Run, requestKeyOf, runScope } from '../../model/run/run.ts';
import { isDamagedRun, parseRun } from '../../model/run/run-codec.ts';
import { planFileAt } from '../../plan/plan-path.ts';
import { mainScope } from '../../plan/scope.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import { downstreamOf, isInChain, isPushed } from '../../policy/promotion.ts';
import { maxQueueDelaySeconds } from '../../ports/queue.ts';
import { announceSoak } from '../../reporting/publish/notifications/promotion-events.ts';
import { publishNews } from '../../reporting/publish/publish-again.ts';
import { showSoakNotices } from '../../reporting/publish/slack/slack-hold.ts';
import { readLink } from '../../reporting/status/read-link.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readDecisions } from '../../store/approvals/decision.ts';
import { markDirtyIfExists } from '../../store/dashboard/issue-item.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { positionOf } from '../../store/promotion/position.ts';
import { readStage, type Stage, type StageTarget, stageId, updateStage } from '../../store/promotion/stage.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { createRun, type NewRun, runIdOf } from '../../store/runs/create-run.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readIntactRun, readRun } from '../../store/runs/run-store.ts';
import { runKey } from '../../table/keys.ts';
import { isoNow, secondsUntil } from '../../time/timestamps.ts';
import { completeSoak, ledgerDigest, stopCandidate } from './candidate.ts';
import { settleCommits } from './settle-commits.ts';

/** A local command may exit before another message is handled, so it takes the step at once. */
export const wakeStage = (ports: Ports, at: StageTarget): Promise<void> =>
  modeOf(ports).hasTimers ? queueStep(ports, { id: stageId(at), repository: at.repository }) : advanceStage(ports, at);

/** The run's end may free its environment or start a soak. If this is lost, the sweep finds the record. */
export async function wakeStageAfter(ports: Ports, run: Run): Promise<void> {
  if (run.settings.promotion || isVerification(run)) await wakeStage(ports, run);
}

/** Safe to repeat. While the policy is invalid or GitHub fails, the record stays due and the next sweep tries again. */
export async function advanceStage(ports: Ports, at: StageTarget): Promise<void> {
  try {
    await advance(ports, at, await loadPolicy(ports, at.repository));
  } catch (error) {
    const { code, message } = problemOf(error);
    if (code !== 'POLICY_INVALID' && code !== 'CODE_HOST') throw error;
    ports.log.warn('promotion is delayed', { environment: at.environment, code, why: ports.redactor.mask(message) });
  }
}

async function advance(ports: Ports, at: StageTarget, policy: Policy): Promise<void> {
  const isAskedFor =
    downstreamOf(policy, at.environment).length > 0 && policy.plans.some(({ name }) => name === at.plan.name);
  const stage = await updateStage(ports, at, (before) =>
    isAskedFor ? endSoakIfDue(ports, at, before) : before.candidate && { candidate: undefined, news: undefined },
  );
  const { candidate, news = [], deferred } = stage;
  if (candidate?.state === 'verifying') await startVerification(ports, at, candidate);
  await settleCommits(ports, at, policy, stage);
  for (const one of news) await announceCandidate(ports, at, policy, one);
  const waiters = candidate?.state === 'verifying' ? [] : (stage.waiters ?? []);
  for (const id of waiters) await queueStep(ports, { id, repository: at.repository });
  const isFree = deferred !== undefined && !isHeld(candidate) && !(await hasTurn(ports, stage));
  if (isFree && isInChain(policy, at.environment)) await startNewest(ports, at, policy, deferred.run, stage);
  if (news.length > 0 || waiters.length > 0 || isFree)
    await updateStage(ports, at, (now) => ({
      news: now.news?.filter((one) => !news.some((sent) => newsId(sent) === newsId(one))),
      waiters: now.waiters?.filter((id) => !waiters.includes(id)),
      deferred: isFree && now.deferred?.run === deferred.run ? undefined : now.deferred,
    }));
  const isNew = news.some(({ state }) => state === 'soaking');
  if (candidate) await timeSoak(ports, at, candidate, isNew ? maxQueueDelaySeconds * 1000 : 2 * ports.timing.skew);
}

async function endSoakIfDue(ports: Ports, at: StageTarget, stage: Stage): Promise<Partial<Stage> | undefined> {
  const { candidate } = stage;
  if (candidate?.state === 'verifying' && candidate.verifier !== undefined) {
    // A verification that reaches its lines records its own result.
    const verifier = await ports.table.get(runKey(candidate.verifier));
    return verifier && (isDamagedRun(verifier) || hasEnded(parseRun(verifier)))
      ? stopCandidate(stage, candidate, { cause: 'failed', run: candidate.verifier })
      : undefined;
  }
  // mutation-point: promotion.soak-time
  if (candidate?.state !== 'soaking' || ports.clock.now() < nextStepAt(candidate)) return undefined;
  const ledger = await readLedger(ports.table, runScope({ ...at, plan: candidate.plan, scope: mainScope }));
  // mutation-point: promotion.unchanged
  if (ledgerDigest(ledger, candidate) !== candidate.ledger)
    return stopCandidate(stage, candidate, { cause: 'changed' });
  if (candidate.lines.length === 0) return completeSoak(stage, candidate, isoNow(ports.clock));
  return { candidate: { ...candidate, state: 'verifying', verifier: runIdOf(verifyStart(candidate), at) } };
}

const verifyStart = ({ run, since }: Candidate): string => `verify:${run}:${since}`;
const newsId = ({ run, since, state, stop }: Candidate): string =>
  `promote:${run}:${since}:${state}:${stop?.run ?? ''}`;

/** A release of the default branch, like one that a push starts. */
function releaseOf(
  { repository, environment }: StageTarget,
  { plan, commit, triggeredBy }: Pick<Candidate, 'plan' | 'commit'> & { readonly triggeredBy?: string | undefined },
  options: Pick<RunOptions, 'promoted'> = {},
): NewRun {
  const target = { repository, plan, environment, scope: mainScope, commit, branch: repository.defaultBranch };
  return {
    purpose: { name: 'release' },
    ...target,
    ...definedFields({ triggeredBy }),
    options: { ...options, busy: 'wait' },
  };
}

async function startVerification(ports: Ports, at: StageTarget, candidate: Candidate): Promise<void> {
  if (await readRun(ports.table, candidate.verifier ?? '')) return;
  const purpose = { name: 'verification', run: candidate.run, selection: { only: candidate.lines } } as const;
  await createRun(ports, verifyStart(candidate), { ...releaseOf(at, candidate), purpose });
  await markDirtyIfExists(ports, at.repository.id);
}

/** Starts the downstream runs of a commit that has soaked. Those of a stopped commit only say why on its checks. */
async function announceCandidate(ports: Ports, at: StageTarget, policy: Policy, candidate: Candidate): Promise<void> {
  await markDirtyIfExists(ports, at.repository.id);
  await announceSoak(ports, candidate, downstreamOf(policy, at.environment));
  await publishNews(ports, at, candidate, downstreamOf(policy, at.environment));
  await showSoakNotices(ports, at.repository, policy, candidate);
  if (isHeld(candidate) || !modeOf(ports).hasTimers) return;
  for (const environment of downstreamOf(policy, at.environment)) {
    const next = { ...at, environment };
    if (!(await isOvertaken(ports, next, candidate)))
      await startRelease(ports, next, policy, newsId(candidate), candidate);
  }
}

/** Whether a hotfix took the commit there first. Another run would overwrite its check and its comment. */
async function isOvertaken(ports: Ports, next: StageTarget, { commit, stop }: Candidate): Promise<boolean> {
  const { table } = ports;
  const { admitted } = await readStage(table, next);
  if (admitted?.commit !== commit) {
    // A later hotfix may have been admitted and rejected.
    const link = stop && (await unlessUnreadable(() => readLink(ports, next)));
    return link !== undefined && hasArrived(positionOf(link, commit));
  }
  if (stop) return true;
  const run = await readIntactRun(table, admitted.run);
  return run?.outcome === 'complete' && (run.approval.hotfixes?.length ?? 0) > 0;
}

/** Replaces the deferred run with one for the newest commit: the upstream's last soaked one, or else the branch tip. */
async function startNewest(
  ports: Ports,
  at: StageTarget,
  policy: Policy,
  deferred: string,
  { admitted }: Stage,
): Promise<void> {
  const { after } = environmentPolicy(policy, at.environment);
  const soaked = after && (await readStage(ports.table, { ...at, environment: after.environment })).soaked.at(-1);
  const commit = after ? soaked?.commit : await ports.codeHost.branchTip(at.repository, at.repository.defaultBranch);
  if (commit === undefined || commit === admitted?.commit) return;
  const earlier = await readIntactRun(ports.table, soaked?.run ?? deferred);
  const triggeredBy = earlier?.commit === commit ? earlier.request.triggeredBy : undefined;
  await startRelease(ports, at, policy, `promote:${deferred}:${commit}`, { commit, triggeredBy });
}

async function startRelease(
  ports: Ports,
  at: StageTarget,
  policy: Policy,
  start: string,
  { commit, triggeredBy }: { readonly commit: string; readonly triggeredBy?: string | undefined },
): Promise<void> {
  const listed = policy.plans.find(({ name }) => name === at.plan.name);
  if (!listed || !isPushed(policy, listed.name, at.environment)) return;
  if (!(await planFileAt(ports.codeHost, at.repository, listed.path, commit))) return;
  const options = environmentPolicy(policy, at.environment).after ? ({ promoted: true } as const) : {};
  const plan = { name: listed.name, path: listed.path };
  await createRun(ports, start, { ...releaseOf(at, { plan, commit, triggeredBy }, options), automatic: true });
}

/** Times a soak that ends before the next sweep, or whose message came early by this function's clock. */
async function timeSoak(ports: Ports, at: StageTarget, candidate: Candidate, withinMs: number): Promise<void> {
  const [due, now] = [nextStepAt(candidate), ports.clock.now()];
  if (modeOf(ports).hasTimers && candidate.state === 'soaking' && due - now <= withinMs)
    await queueStep(ports, { id: stageId(at), repository: at.repository }, Math.max(0, secondsUntil(due, now)));
}

/** How long a paused release keeps its turn. Without this, frequent merges would replace it before anyone could act. */
const turnMs = 60 * 60_000;

/** Whether the release that was admitted last still keeps newer commits waiting. */
export async function hasTurn(ports: Pick<Ports, 'table' | 'clock'>, { admitted }: Stage): Promise<boolean> {
  const run = admitted && (await readIntactRun(ports.table, admitted.run));
  if (!admitted || !run || hasEnded(run)) return false;
  // mutation-point: promotion.turn
  if (ports.clock.now() < Date.parse(admitted.at) + turnMs) return true;
  if (run.phase === 'preparing' && checkWaitOf(run)) return run.approval.hotfixes !== undefined;
  if (!isAwaitingApproval(run)) return !isWaitingForEvent(run);
  if (run.approval.hotfixes?.length) return true;
  const decisions = await readDecisions(ports.table, requestKeyOf(run));
  return decisions.some(({ verdict, ignored }) => verdict === 'approve' && ignored === undefined);
}
