import { differences, type MovedValues, movedValues, type PlanDifference } from '../approvals/differences.ts';
import type { PlanDocument } from '../approvals/plan-document.ts';
import { problemOf } from '../errors/error.ts';
import type { Run } from '../run/items.ts';
import type { PlanStale } from '../run/report.ts';
import { runLifetime } from '../run/run-log.ts';
import type { ControlWorld, JobWorld } from '../run/world.ts';
import { absent, all, lacks, present } from '../table/condition.ts';
import { runPartition, staleKey } from '../table/keys.ts';
import { write } from '../table/write.ts';

/** The fields of a stale record that are filled in after replanning. */
type Replanned = Pick<PlanStale, 'replanned' | 'differs' | 'different' | 'moved'>;

const notYet: Replanned = { replanned: null, differs: null };

/**
 * Records that the approved plan is out of date. The first cause in a round wins (P7). If the write fails, the caller fails and applies
 * nothing.
 * @param found the result of a recheck, which has already replanned.
 * @returns whether this call created the record.
 */
export async function recordStale(
  world: JobWorld,
  run: Pick<Run, 'id' | 'round' | 'honoured' | 'question'>,
  step: string,
  cause: PlanStale['cause'],
  found: Replanned & Pick<PlanStale, 'waited'> = notYet,
): Promise<boolean> {
  const approved = run.honoured?.digest ?? run.question?.digest ?? '';
  const entry: PlanStale = { round: run.round, step, cause, approved, ...found };
  const ttl = Math.floor(world.clock.now() / 1000) + runLifetime;
  // mutation-point: stale.record
  return (await write(world, staleKey(run.id, run.round), { put: { ...entry, format: 1, ttl } }, absent)).won;
}

/** Ends the round because a pending stack can be planned now. */
export const recordWaitEnded = (world: JobWorld, run: Run, line: string): Promise<boolean> =>
  recordStale(world, run, line, 'drift', { ...notYet, waited: true });

/** Whether the round has a stale record. The approval check and the lines test this before reading live state. */
export async function isStale(world: JobWorld, run: Pick<Run, 'id' | 'round'>): Promise<boolean> {
  // mutation-point: stale.read
  return (await world.table.get(staleKey(run.id, run.round))) !== undefined;
}

const mostNamed = 20;

/** Lists the actions and values that differ between the approved plan and the new plan. */
export function replannedAs(approved: PlanDocument, fresh: PlanDocument, digest: string): Replanned {
  const different: readonly PlanDifference[] = differences(approved, fresh);
  const moved: readonly MovedValues[] = movedValues(approved, fresh);
  return {
    replanned: digest,
    differs: different.length > 0,
    ...(different.length > 0 ? { different: different.slice(0, mostNamed) } : {}),
    ...(moved.length > 0 ? { moved: moved.slice(0, mostNamed) } : {}),
  };
}

/** Adds the replan result to the run's incomplete stale records. */
export async function completeStale(world: JobWorld, run: Run, found: Replanned): Promise<void> {
  const open = (await readStops(world, run.id)).filter((stop) => stop.replanned === null);
  for (const stop of open) await write(world, staleKey(run.id, stop.round), { set: { ...found } }, present);
}

/**
 * Publishes each completed stale record to the event bus. Delivery is at least once, so events carry an id. Bus errors are only logged;
 * publishing is retried while the run waits for approval and when it ends.
 */
export async function announceStops(world: ControlWorld, run: Run): Promise<void> {
  const items = await world.table.query(runPartition(run.id), 'STALE#');
  for (const item of items) {
    const { round, step, cause, approved, replanned, differs } = item as unknown as PlanStale;
    if (replanned === null || item['announced'] === true) continue;
    const { repository, environment, scope, commit } = run;
    const about = { run: run.id, repository: { id: repository.id, owner: repository.owner, name: repository.name }, environment, scope, commit };
    try {
      await world.bus.announce('plan.stale', { id: `${run.id}/${round}`, ...about, step, cause, approved, replanned, differs });
    } catch (error) {
      world.log.warn('could not publish the plan.stale event', { run: run.id, code: problemOf(error).code });
      continue;
    }
    await write(world, staleKey(run.id, round), { set: { announced: true } }, all(present, lacks('announced')));
  }
}

/** Oldest first. */
export async function readStops(world: Pick<JobWorld, 'table'>, run: string): Promise<PlanStale[]> {
  const items = await world.table.query(runPartition(run), 'STALE#');
  const stops = items.map(
    ({ pk: _pk, sk: _sk, writeId: _writeId, ttl: _ttl, format: _format, announced: _announced, ...stop }) => stop as unknown as PlanStale,
  );
  return stops.sort((a, b) => a.round - b.round);
}
