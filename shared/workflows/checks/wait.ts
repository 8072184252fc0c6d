/** Parks or ends a run whose checks have not passed. A parked run keeps its phase, so a wake-up repeats the whole step. */

import { isDeepStrictEqual } from 'node:util';
import { evaluateApprovalRequest, lockCountedDecisions } from '../../approvals/evaluate-request.ts';
import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { endAwaitingRun } from '../../lifecycle/finish/end-awaiting.ts';
import { describeRelease } from '../../lifecycle/prepare/describe-release.ts';
import { type CheckWait, checkWaitOf } from '../../model/run/check-wait.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import { hasBegun } from '../../model/run/run-approval.ts';
import { runAddress, runScope } from '../../model/run/run-scope.ts';
import { foundText, unmetText } from '../../render/text/approval/check-wait.ts';
import { publishCheckWait } from '../../reporting/publish/publish.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readCurrentDecisions } from '../../store/approvals/carried-decisions.ts';
import { markDirtyIfExists } from '../../store/dashboard/mark-dirty.ts';
import { ensureHead } from '../../store/ledger/head.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { repeatStep } from '../../store/runs/repeat-step.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { freeStep, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { stopProblem } from './problems.ts';

export async function waitOrStop(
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

export async function stopRun(ports: Ports, run: Run, problem: Problem): Promise<void> {
  if (!(await endIfRejected(ports, run))) await closeEarly(ports, run, 'failed', problem.message, problem);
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
