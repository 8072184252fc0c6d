import { codedError, type LockkeeperError } from '../../errors/error.ts';
import type { Person } from '../../model/approval/decision.ts';
import { cancellablePhases } from '../../model/phase/phase.ts';
import { isHeldBack } from '../../model/promotion/promotion.ts';
import { isStoppedByChecks } from '../../model/run/check-wait.ts';
import { appliesPlan, hasPurpose } from '../../model/run/purpose/purpose.ts';
import { isCancelled, kindOf, type Run } from '../../model/run/run.ts';
import type { Stopping } from '../../model/run/run-progress.ts';
import { all, any, equal, lacks, present } from '../../ports/table.ts';
import { holdStep } from '../../render/text/approval/hold-commands.ts';
import type { Ports } from '../../runtime/ports.ts';
import { undoStep } from '../../store/approvals/closed-request.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { runKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { isoNow } from '../../time/timestamps.ts';

/**
 * Stops a run permanently: running lines finish and no new line starts. Applied changes are kept, because `undo` needs its own authorization.
 * If the wake-up is lost, the sweep or a repeated command wakes the run.
 * @returns `ending` if the run is already rolling back or finalizing.
 * @throws LockkeeperError RUN_OVER if it has ended.
 */
export async function cancelRun(
  ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids'>,
  run: Pick<Run, 'id' | 'repository' | 'round'>,
  by: Pick<Person, 'name'>,
): Promise<'stopped' | 'ending'> {
  const stopping: Stopping = {
    cause: 'cancelled',
    round: run.round,
    problem: { code: 'CANCELLED', message: `${by.name} cancelled the run.` },
  };
  const inTime = all(present, lacks('stopping'), any(...cancellablePhases.map((phase) => equal('phase', phase))));
  // The new version makes a concurrent step's save fail. `since` makes a waiting run visible to the sweep.
  const since = isoNow(ports.clock);
  const stopped = await write(
    ports,
    runKey(run.id),
    (writeId) => ({ set: { stopping, since, version: writeId } }),
    inTime,
  );
  if (stopped.won) await logEvent(ports, run, 'cancelled', { detail: `by ${by.name}` });
  const now = stopped.won ? undefined : await readRun(ports.table, run.id);
  if (now?.phase === 'done' && !isCancelled(now)) throw runOver(now);
  await queueStep(ports, run);
  return now && !isCancelled(now) ? 'ending' : 'stopped';
}

/** The environments in which a user needs permission to cancel the run. */
export const affectedEnvironments = ({ environment, settings }: Run): readonly string[] => [
  ...new Set([environment, ...(settings.protects ?? [])]),
];

function runOver(run: Run): LockkeeperError {
  const { id, outcome, environment, settings } = run;
  const message = `Run ${id.slice(0, 12)} has already ended (${outcome ?? 'done'}) and cannot be cancelled.`;
  if (isHeldBack(run)) return codedError('RUN_OVER', message, holdStep(environment));
  if (isStoppedByChecks(run.progress.problem)) {
    if (run.attributes['since'] === undefined) return codedError('RUN_OVER', message, 'Its checks have stopped it.');
    const stop = run.pullRequest === undefined ? holdStep(environment) : 'To prevent that, close the pull request.';
    return codedError('RUN_OVER', message, 'It starts again if its checks pass.', stop);
  }
  if (hasPurpose(run, 'rollback') || !appliesPlan(kindOf(run)))
    return codedError('RUN_OVER', message, { verb: 'status', to: 'see what is live' });
  const ahead = outcome === 'complete' ? (settings.promotion?.soak?.for ?? []) : [];
  return codedError('RUN_OVER', message, ...ahead.map(holdStep), undoStep(id));
}
