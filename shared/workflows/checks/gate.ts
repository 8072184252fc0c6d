/** The gate for `wait_for` (P18). An apply passes it before it plans, and again in the write gate. */

import { isDeepStrictEqual } from 'node:util';
import { evaluateApprovalRequest, lockCountedDecisions } from '../../approvals/evaluate-request.ts';
import { hasCode, type Problem, problemOf } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { type CheckQuery, type CheckVerdict, readChecks } from '../../lifecycle/control/read-checks.ts';
import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import { closeEarly, endAwaitingRun, hasWritten } from '../../lifecycle/finish/close-early.ts';
import { environmentsWritten, type LoadedPlan } from '../../lifecycle/plan/load-plan.ts';
import { describeRelease } from '../../lifecycle/prepare/describe-release.ts';
import { checkScopeHistory, type OutdatedVerdict } from '../../lifecycle/start/check-commit.ts';
import type { RequiredCheck } from '../../model/config/policy.ts';
import { type CheckWait, checkWaitOf } from '../../model/run/check-wait.ts';
import { modeOf } from '../../model/run/mode.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { followsBranch, type Run, runAddress, runScope } from '../../model/run/run.ts';
import { hasBegun } from '../../model/run/run-approval.ts';
import { checkId, requiredChecks } from '../../policy/checks/wait-for.ts';
import { foundText, unmetText } from '../../render/text/approval/check-wait.ts';
import { publishCheckWait } from '../../reporting/publish/publish.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readCurrentDecisions } from '../../store/approvals/carried-decisions.ts';
import { markDirtyIfExists } from '../../store/dashboard/issue-item.ts';
import { ensureHead, readHead } from '../../store/ledger/head.ts';
import { watchChecks } from '../../store/runs/check-watch.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { isNewer } from '../../store/runs/open-runs.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { repeatStep } from '../../store/runs/repeat-step.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { freeStep, readIntactRun, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { noHostProblem, stopProblem } from './problems.ts';

/** Returns undefined if the run has ended or has to wait. Makes no request if the policy has no `wait_for`. */
export async function passChecksGate<R extends Run>(ports: Ports, run: R, loaded: LoadedPlan): Promise<R | undefined> {
  const required = requiredChecks(loaded.policy, environmentsWritten(ports, run, loaded));
  if (required && (await isExempt(ports, run))) return run;
  if (!required && !checkWaitOf(run)) return run;
  const outdated = await findOutdated(ports, run);
  if (outdated) return void (await closeEarly(ports, run, outdated.is, outdated.problem ?? outdated.why));
  if (!required) return letThrough(ports, run, []);
  // Break-glass relies on GitHub's last answer. Without one, the read below fails and the run waits for GitHub.
  if (ports.codeHost.unverified && required.checks.every((one) => run.progress.passedChecks?.includes(checkId(one))))
    return run;
  const { checks, timeoutMs } = required;
  const environments = [
    run.environment,
    'preview',
    'staging',
    'production',
    ...Object.keys(loaded.policy.environments),
  ];
  const overdue = ports.clock.now() >= (checkWaitOf(run)?.since ?? Number.POSITIVE_INFINITY) + timeoutMs;
  const verdict = await readVerdict(ports, run, { checks, environments, overdue });
  if ('code' in verdict) return void (await stopRun(ports, run, verdict));
  if (verdict.unmet.length === 0) return letThrough(ports, run, checks, verdict.remembered);
  return void (await waitOrStop(ports, run, verdict, timeoutMs, overdue));
}

/** A run that has begun to write finishes, so that no half release is left. */
async function isExempt(ports: Ports, run: Run): Promise<boolean> {
  if (!traitsOf(run).waitsForChecks || ports.simulated) return true;
  const { round, settings, approval, progress } = run;
  // The ledger alone does not tell, because a run takes over the lines of another plan before it asks for approval.
  const wasLetThrough = !settings.gated || approval.consumed !== undefined || progress.appliedUnder !== undefined;
  return round > 1 && wasLetThrough && hasWritten(ports, run);
}

async function readVerdict(ports: Ports, run: Run, query: CheckQuery): Promise<CheckVerdict | Problem> {
  if (!ports.codeHost.commitChecks) return noHostProblem(run, query.checks);
  try {
    // The watch comes first, so a check that finishes after the read wakes the run.
    if (modeOf(ports).receivesEvents) await watchChecks(ports, run, query.checks);
    return await readChecks(ports, run, query);
  } catch (error) {
    if (!hasCode(error, 'CHECKS_UNKNOWN')) throw error;
    return maskProblem(ports, problemOf(error));
  }
}

async function letThrough<R extends Run>(
  ports: Ports,
  run: R,
  checks: readonly RequiredCheck[],
  remembered: readonly RequiredCheck[] = [],
): Promise<R | undefined> {
  const passedChecks = checks.map(checkId);
  if (isDeepStrictEqual(passedChecks, run.progress.passedChecks)) return run;
  const saved = await saveRunOrRetry<Run>(ports, run, { progress: { passedChecks } }, ['timers.checkWait']);
  const names = checks.map((one) =>
    remembered.includes(one) ? `${one.name} (passed earlier, since expired)` : one.name,
  );
  const detail = ports.redactor.mask(names.join(', '));
  if (checks.length > 0) await logEvent(ports, run, 'checks passed', { detail });
  if (!checkWaitOf(run) || !ports.codeHost.refresh) return { ...run, ...saved };
  // A CI job fetched the default branch and its policy before the wait, so the step starts again with the current ones.
  await ports.codeHost.refresh(run.repository);
  await freeStep(ports, saved);
  await queueStep(ports, saved);
  return undefined;
}

/** What has overtaken a run that waits for checks. It holds no lease meanwhile, so other runs pass it. */
async function findOutdated(ports: Ports, run: Run): Promise<OutdatedVerdict | undefined> {
  const head = await readHead(ports.table, runScope(run));
  const destroy = head?.tombstone && (await readIntactRun(ports.table, head.tombstone.run));
  if (destroy && isNewer(destroy, run))
    return { is: 'superseded', why: `Run ${destroy.id.slice(0, 12)} has destroyed this scope since this run started.` };
  // Every step of a release has read its branch or pull request already.
  if (followsBranch(run)) return undefined;
  return (await checkScopeHistory(ports, run, head)) ?? (checkWaitOf(run) && checkPullRequest(ports, run));
}

/** A CI job that went on waiting would keep the pull request's next job, which may be its removal, in the queue. */
async function checkPullRequest(
  { codeHost }: Ports,
  { repository, pullRequest, commit }: Run,
): Promise<OutdatedVerdict | undefined> {
  const pull = pullRequest === undefined ? undefined : await codeHost.pullRequest(repository, pullRequest);
  if (!pull || (pull.open && pull.head.sha === commit)) return undefined;
  const moved = `Commit ${pull.head.sha.slice(0, 7)} is the head of pull request #${pullRequest} now.`;
  return { is: 'superseded', why: pull.open ? moved : 'The pull request is closed.' };
}

/** Parks or ends a run whose checks have not passed. A parked run keeps its phase, so a wake-up repeats the whole step. */
async function waitOrStop(
  ports: Ports,
  initial: Run,
  { unmet, found }: Pick<CheckWait, 'unmet' | 'found'>,
  timeoutMs: number,
  overdue: boolean,
): Promise<void> {
  const earlier = checkWaitOf(initial);
  const since = earlier?.since ?? ports.clock.now();
  const details = definedFields({ found, job: ports.codeHost.job });
  const wait = { round: initial.round, phase: initial.phase, since, until: since + timeoutMs, unmet, ...details };
  const settings = await describeRelease(ports, initial);
  const run = await saveRunOrRetry(ports, initial, { settings, timers: { checkWait: wait } }, [
    'progress.passedChecks',
    'timers.leaseWait',
    'timers.leaseRetryAt',
  ]);
  const problem = stopProblem(ports, run, wait, overdue);
  if (problem) return stopRun(ports, run, maskProblem(ports, problem));
  if (await endIfRejected(ports, run)) return;
  await releaseAndWake(ports, run);
  // A destroy leaves its tombstone only in a scope that has a head.
  await ensureHead(ports, runAddress(run), { fence: 0, deadline: 0 });
  await publishCheckWait(ports, run, wait);
  if (!isDeepStrictEqual([earlier?.unmet, earlier?.found], [unmet, found])) {
    const detail = found?.length ? `${unmetText(unmet)}.${foundText(wait)}` : unmetText(unmet);
    await logEvent(ports, run, 'waiting for checks', { detail: ports.redactor.mask(detail) });
    if (run.pullRequest === undefined) await markDirtyIfExists(ports, run.repository.id);
  }
  if (!modeOf(ports).hasTimers) return repeatStep(ports, run, pollSeconds(wait, ports.clock.now()));
  if (!earlier) await wakeOtherCommits(ports, run);
  await freeStep(ports, run);
}

async function stopRun(ports: Ports, run: Run, problem: Problem): Promise<void> {
  if (!(await endIfRejected(ports, run))) await closeEarly(ports, run, 'failed', problem);
}

/** An approved run can be rejected while it waits. No successful re-run may continue it then. */
async function endIfRejected(ports: Ports, run: Run): Promise<boolean> {
  if (run.phase !== 'guarding' || hasBegun(run)) return false;
  if (!(await readCurrentDecisions(ports, run)).some(({ verdict }) => verdict === 'reject')) return false;
  const { verdict, counted } = await evaluateApprovalRequest(ports, run);
  if (verdict !== 'reject') return false;
  await endAwaitingRun(ports, run, 'rejected', { decisions: await lockCountedDecisions(ports, run, counted) });
  return true;
}

/** All jobs of a repository on GitHub Actions share 1,000 requests an hour. */
const pollSeconds = ({ since }: CheckWait, now: number): number => Math.min(60, 2 + Math.floor((now - since) / 2000));

/** Lets the waiting runs of earlier commits find that they are superseded, sooner than in the sweep. */
async function wakeOtherCommits(ports: Ports, run: Run): Promise<void> {
  for (const other of await recentRuns(ports.table, run.repository.id))
    if (checkWaitOf(other) && other.commit !== run.commit && runScope(other) === runScope(run))
      await queueStep(ports, other);
}
