/** The gate for `wait_for` (P18). An apply passes it before it plans, and again in the write gate. */

import { isDeepStrictEqual } from 'node:util';
import { hasCode, type Problem, problemOf } from '../../errors/error.ts';
import { type CheckQuery, type CheckVerdict, readChecks } from '../../lifecycle/control/read-checks.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { hasWritten } from '../../lifecycle/finish/has-written.ts';
import { environmentsWritten, type LoadedPlan } from '../../lifecycle/plan/load-plan.ts';
import { checkScopeHistory, type OutdatedVerdict } from '../../lifecycle/start/check-commit.ts';
import type { RequiredCheck } from '../../model/config/policy.ts';
import { checkWaitOf } from '../../model/run/check-wait.ts';
import { modeOf } from '../../model/run/mode.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { followsBranch, type Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { checkId, requiredChecks } from '../../policy/checks/wait-for.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { watchChecks } from '../../store/runs/check-watch.ts';
import { isNewer } from '../../store/runs/open-runs.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { freeStep, readIntactRun, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { noHostProblem } from './problems.ts';
import { stopRun, waitOrStop } from './wait.ts';

/** Returns undefined if the run has ended or has to wait. Makes no request if the policy has no `wait_for`. */
export async function passChecksGate<R extends Run>(ports: Ports, run: R, loaded: LoadedPlan): Promise<R | undefined> {
  const required = requiredChecks(loaded.policy, environmentsWritten(ports, run, loaded));
  if (required && (await isExempt(ports, run))) return run;
  if (!required && !checkWaitOf(run)) return run;
  const outdated = await findOutdated(ports, run);
  if (outdated) return void (await closeEarly(ports, run, outdated.is, outdated.why, outdated.problem));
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
