import { problemOf } from '../../errors/error.ts';
import {
  type ChangedValues,
  findChangedValues,
  findPlanDifferences,
  type PlanDifference,
} from '../../model/approval/differences.ts';
import type { PlanDocument } from '../../model/approval/plan-document.ts';
import type { PlanStale } from '../../model/run/report.ts';
import { planStaleCodec } from '../../model/run/report-codec.ts';
import { reportedDecisions } from '../../model/run/reported-decisions.ts';
import type { Run } from '../../model/run/run.ts';
import { wasApproved } from '../../model/run/run-approval.ts';
import { absent, all, lacks, present } from '../../ports/table.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { runPartition, staleKey, stalePrefix } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { runTtl } from '../runs/run-log.ts';

/** The fields of a stale record that are filled in after replanning. */
type ReplanResult = Pick<PlanStale, 'replanned' | 'differs' | 'different' | 'changedValues'>;

const notReplanned: ReplanResult = { replanned: null, differs: null };

/**
 * Records that the approved plan is out of date. The first cause in a round wins (P7). If the write fails, the caller fails and applies
 * nothing.
 * @param found the result of a recheck, which has already replanned.
 * @returns whether this call created the record.
 */
export async function recordStale(
  ports: Pick<Ports, 'table' | 'clock' | 'ids'>,
  run: Pick<Run, 'id' | 'round' | 'phase' | 'approval'>,
  step: string,
  cause: PlanStale['cause'],
  found: ReplanResult & Pick<PlanStale, 'waited' | 'recipe' | 'files' | 'edited'> = notReplanned,
): Promise<boolean> {
  const approved = run.approval.consumed?.digest ?? run.approval.request?.digest ?? '';
  const entry: PlanStale = { round: run.round, step, cause, approved, ...usedApproval(run), ...found };
  const ttl = runTtl(ports.clock.now());
  // mutation-point: stale.record
  return (
    await write(
      ports,
      staleKey(run.id, run.round),
      { put: { ...planStaleCodec.encode(entry), format: 1, ttl } },
      absent,
    )
  ).won;
}

/** The approval that the round's lines ran on. The run drops it when it plans again, but the receipt needs it. */
function usedApproval({
  phase,
  approval,
}: Pick<Run, 'phase' | 'approval'>): Pick<PlanStale, 'decisions' | 'allowedBy' | 'head'> {
  const { consumed } = approval;
  if (!consumed || !wasApproved(consumed) || (phase !== 'applying' && phase !== 'rolling-back')) return {};
  const { decisions, allowedBy, head } = consumed;
  return { decisions: reportedDecisions(decisions), ...(allowedBy && { allowedBy }), ...(head && { head }) };
}

/** Ends the round because a pending stack can be planned now. */
export const recordWaitEnded = (
  ports: Pick<Ports, 'table' | 'clock' | 'ids'>,
  run: Run,
  line: string,
): Promise<boolean> => recordStale(ports, run, line, 'drift', { ...notReplanned, waited: true });

/** Ends the round because a recipe changed after the plan was made. */
export const recordRecipeChanged = (ports: BasePorts, run: Run): Promise<boolean> =>
  recordStale(ports, run, 'guard', 'state', { ...notReplanned, recipe: true });

/** Ends the round because the working tree changed after the plan was made. */
export const recordFilesChanged = (ports: BasePorts, run: Run, line: string): Promise<boolean> =>
  recordStale(ports, run, line, 'drift', { ...notReplanned, files: true });

/** Ends the round because the plan would overwrite edits of these resources that its request did not show. */
export const recordUnseenEdits = (ports: BasePorts, run: Run, labels: readonly string[]): Promise<boolean> =>
  recordStale(ports, run, 'guard', 'drift', { ...notReplanned, edited: labels.slice(0, maxListedResources) });

/** Whether the round has a stale record. The approval check and the lines test this before reading live state. */
export async function isStale(ports: Pick<Ports, 'table'>, run: Pick<Run, 'id' | 'round'>): Promise<boolean> {
  // mutation-point: stale.read
  return (await ports.table.get(staleKey(run.id, run.round))) !== undefined;
}

const maxListedResources = 20;

/** Lists the actions and values that differ between the approved plan and the new plan. */
export function compareReplanned(approved: PlanDocument, fresh: PlanDocument, digest: string): ReplanResult {
  const different: readonly PlanDifference[] = findPlanDifferences(approved, fresh);
  const changedValues: readonly ChangedValues[] = findChangedValues(approved, fresh);
  return {
    replanned: digest,
    differs: different.length > 0,
    ...(different.length > 0 ? { different: different.slice(0, maxListedResources) } : {}),
    ...(changedValues.length > 0 ? { changedValues: changedValues.slice(0, maxListedResources) } : {}),
  };
}

/** Adds the replan result to the run's incomplete stale records. */
export async function completeStale(ports: Pick<Ports, 'table' | 'ids'>, run: Run, found: ReplanResult): Promise<void> {
  const open = (await readStaleRecords(ports, run.id)).filter((stop) => stop.replanned === null);
  for (const stop of open)
    await write(ports, staleKey(run.id, stop.round), { set: planStaleCodec.encode(found) }, present);
}

/**
 * Publishes each completed stale record to the event bus. Delivery is at least once, so events carry an id. Bus errors are only logged;
 * publishing is retried while the run waits for approval and when it ends.
 */
export async function announceStalePlans(ports: Pick<Ports, 'bus' | 'table' | 'ids' | 'log'>, run: Run): Promise<void> {
  const items = await ports.table.query(runPartition(run.id), stalePrefix);
  for (const item of items) {
    const { round, step, cause, approved, replanned, differs } = planStaleCodec.decode(item);
    if (replanned === null || item['announced'] === true) continue;
    const { repository, environment, scope, commit } = run;
    const about = {
      run: run.id,
      repository: { id: repository.id, owner: repository.owner, name: repository.name },
      environment,
      scope,
      commit,
    };
    try {
      await ports.bus.publish('plan.stale', {
        id: `${run.id}/${round}`,
        ...about,
        step,
        cause,
        approved,
        replanned,
        differs,
      });
    } catch (error) {
      ports.log.warn('could not publish the plan.stale event', { run: run.id, code: problemOf(error).code });
      continue;
    }
    await write(ports, staleKey(run.id, round), { set: { announced: true } }, all(present, lacks('announced')));
  }
}

/** Oldest first. */
export async function readStaleRecords(ports: Pick<BasePorts, 'table'>, run: string): Promise<PlanStale[]> {
  const items = await ports.table.query(runPartition(run), stalePrefix);
  const stops = items.map(
    ({ pk: _pk, sk: _sk, writeId: _writeId, ttl: _ttl, format: _format, announced: _announced, ...stop }) =>
      planStaleCodec.decode(stop),
  );
  return stops.sort((a, b) => a.round - b.round);
}
