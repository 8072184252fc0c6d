/** Starts a release again once the checks that stopped it have passed (P18). */

import { problemOf } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { type CheckWait, isStoppedByChecks } from '../../model/run/check-wait.ts';
import { modeTraits } from '../../model/run/mode.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { RunReport } from '../../model/run/report.ts';
import { followsBranch, type Run, runScope } from '../../model/run/run.ts';
import type { RunUpdate } from '../../model/run/run-change.ts';
import type { Ports } from '../../runtime/ports.ts';
import { promotionToRepeat } from '../../store/repositories/branch-order.ts';
import { longestCheckWatch } from '../../store/runs/check-watch.ts';
import { createRun } from '../../store/runs/create-run.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { isNewer, takesBack } from '../../store/runs/open-runs.ts';
import { saveRun } from '../../store/runs/run-store.ts';
import { isoNow, isoTime } from '../../time/timestamps.ts';
import { readChecks } from './read-checks.ts';

/** Only an installation's whole releases do. Nobody expects a command that has failed to write days later. */
export const continuesAfterRerun = ({ mode }: Pick<Ports, 'mode'>, run: Run): boolean =>
  modeTraits[mode].receivesEvents && followsBranch(run) && !traitsOf(run).isPartial;

/** Keeps a release that its checks have stopped in the sweep's index, in case the re-run's webhook is lost. */
export const checkWatchFields = (
  ports: Pick<Ports, 'mode' | 'clock'>,
  run: Run,
  { problem }: RunReport,
): RunUpdate | undefined =>
  isStoppedByChecks(problem) && continuesAfterRerun(ports, run) ? { since: isoNow(ports.clock) } : undefined;

/** The step of an ended run. Safe to repeat, because the new run's id derives from this one's. */
export async function watchStoppedChecks(ports: Ports, run: Run): Promise<void> {
  const wait = run.timers.checkWait;
  if (
    !wait ||
    run.attributes['since'] === undefined ||
    !isStoppedByChecks(run.progress.problem) ||
    !continuesAfterRerun(ports, run)
  )
    return;
  const now = ports.clock.now();
  const successors = (await recentRuns(ports.table, run.repository.id)).filter((other) => replaces(ports, other, run));
  const isOver = now - wait.since > longestCheckWatch || successors.some(hasEnded);
  const continues = !isOver && successors.length === 0 && (await havePassed(ports, run, wait));
  if (continues) await releaseAgain(ports, run);
  // Most failed commits are never re-run, so the polls thin out.
  const next = isoTime(now + Math.floor((now - wait.since) / 4));
  await (isOver || continues ? saveRun(ports, run, {}, ['since']) : saveRun(ports, run, { since: next }));
}

/** Whether a later run decides what the scope gets, even if somebody has cancelled or rejected it. */
function replaces(ports: Ports, other: Run, run: Run): boolean {
  if (runScope(other) !== runScope(run) || !isNewer(other, run)) return false;
  if (takesBack(other, runScope(run), run.commit)) return true;
  if (traitsOf(other).check !== 'environment') return false;
  if (isStoppedByChecks(other.progress.problem)) return continuesAfterRerun(ports, other);
  return other.outcome !== 'skipped' && other.outcome !== 'superseded' && other.outcome !== 'stale';
}

async function havePassed(ports: Ports, run: Run, { unmet: checks }: CheckWait): Promise<boolean> {
  try {
    const { unmet } = await readChecks(ports, run, { checks, environments: [run.environment], overdue: true });
    return unmet.length === 0;
  } catch (error) {
    const { code } = problemOf(error);
    if (code !== 'CHECKS_UNKNOWN' && code !== 'CODE_HOST' && !code.startsWith('PROVIDER_')) throw error;
    ports.log.warn('could not read the checks of a stopped release', { run: run.id, code });
    return false;
  }
}

/** The new run passes every gate. Overrides and hotfixes have ended with the run that they were given for. */
async function releaseAgain(ports: Ports, run: Run): Promise<void> {
  const { id, repository, plan, environment, scope, commit, branch, pullRequest, request } = run;
  await createRun(ports, `checks:${id}`, {
    ...{ repository, environment, scope, commit, branch },
    ...definedFields({ pullRequest, triggeredBy: request.triggeredBy }),
    purpose: { name: 'release' },
    plan: { name: plan.name, path: plan.path },
    options: { busy: 'wait', ...promotionToRepeat(run) },
    retryOf: id,
    automatic: true,
  });
}
