import { addOpenRun, dropOpenRuns, ensureHead, readHead } from '../ledger/head.ts';
import { all, equal, lacks, present } from '../table/condition.ts';
import { runKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { endWaiting } from './end-waiting.ts';
import type { Run } from './items.ts';
import { canReplace, isNewer, newerOpenRun, othersOf } from './open-runs.ts';
import { queueStep } from './phase.ts';
import { runAddress, runScope } from './run-scope.ts';
import { readRun } from './run-store.ts';
import type { ControlWorld } from './world.ts';

/** Registers the run as open, then returns any newer run that supersedes it. In this order, at least one of two concurrent runs sees the other. */
export async function takePlace(world: ControlWorld, run: Run): Promise<Run | undefined> {
  await ensureHead(world, runAddress(run), { fence: 0, deadline: 0 });
  await addOpenRun(world, runScope(run), run.id);
  return newerOpenRun(world, run);
}

/** Ends the older paused runs that this run supersedes. */
export async function supersedeOlderRuns(world: ControlWorld, by: Run): Promise<void> {
  const openRuns = (await readHead(world.table, runScope(by)))?.openRuns ?? [];
  const staying = new Set((await othersOf(world, by, openRuns)).filter((other) => isNewer(other, by) || !canReplace(by, other)).map(({ id }) => id));
  await endOpenRuns(
    world,
    by,
    openRuns.filter((id) => !staying.has(id)),
  );
}

/** Ends all other paused runs of a scope. Call under that scope's lease. */
export async function supersedeOpenRuns(world: ControlWorld, by: Run, openRuns: readonly string[], scope: string = runScope(by)): Promise<void> {
  await endOpenRuns(world, by, openRuns, scope);
  if (openRuns.includes(by.id)) await dropOpenRuns(world, scope, [by.id]);
}

async function endOpenRuns(world: ControlWorld, by: Run, ids: readonly string[], scope: string = runScope(by)): Promise<void> {
  const ended: string[] = [];
  for (const id of ids) if (id !== by.id && (await supersede(world, id, by))) ended.push(id);
  await dropOpenRuns(world, scope, ended);
}

/** Returns whether the run has ended. A run awaiting approval ends in its own next step; an active run is left to finish. */
async function supersede(world: ControlWorld, id: string, by: Run): Promise<boolean> {
  const run = await readRun(world.table, id);
  if (!run || run.phase === 'done') return true;
  if (run.phase === 'awaiting') await stopAsked(world, run, by);
  if (run.phase !== 'waiting') return false;
  return endWaiting(world, run, 'superseded', tookItsPlace(by, run));
}

/** Sets `stopping` and wakes the run, whose own step closes the request and completes the token (P6). */
async function stopAsked(world: ControlWorld, run: Run, by: Run): Promise<void> {
  const stopping = { cause: 'superseded', round: run.round, problem: tookItsPlace(by, run) };
  // The new version makes a concurrent step's save fail. A run already in its approval check is not stopped.
  const asked = all(present, lacks('stopping'), equal('phase', 'awaiting'));
  await write(world, runKey(run.id), (writeId) => ({ set: { stopping, version: writeId } }), asked);
  await queueStep(world, run);
}

export const tookItsPlace = (by: Pick<Run, 'id' | 'commit'>, of?: Pick<Run, 'commit'>) => ({
  code: 'SUPERSEDED' as const,
  message: `Superseded by run ${by.id}${of?.commit === by.commit ? ' of the same commit' : ''}.`,
});
