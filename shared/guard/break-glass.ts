import { endSilence, isLong, nextLook, silenceOf, watchedHost } from '../run/host-away.ts';
import type { Run } from '../run/items.ts';
import { queueStep } from '../run/phase.ts';
import { releaseAndWake } from '../run/release.ts';
import { freedStep, readRun, saveOrAgain } from '../run/run-store.ts';
import { hostAsSeen, keepPolicy } from '../run/seen.ts';
import { limitHostWait, longestHostOutage } from '../run/wait-limits.ts';
import type { ControlWorld } from '../run/world.ts';
import { guard } from './guard.ts';

/**
 * Runs the approval check and handles GitHub outages. During an outage the run releases its lease and polls, so its message is not
 * dead-lettered. After a long outage, break-glass applies: the check uses the snapshot stored with the approval request and counts only
 * approvers mapped to an AWS principal. The receipt then marks the branch head as unverified and an alarm fires.
 * Local runs read from git and report its errors directly.
 */
export async function guardOrBreakGlass(world: ControlWorld, run: Run): Promise<void> {
  if (world.stack === 'embedded') return guard(world, run);
  const watched = watchedHost(world);
  try {
    await guard(watched.world, run);
  } catch (error) {
    if (watched.away(error)) return whileAway(world, await keepPolicy(world, run, watched.policy()), error);
    if (watched.hasAnswered()) await endSilence(world, run);
    throw error;
  }
  if (watched.hasAnswered()) await endSilence(world, run);
}

async function whileAway(world: ControlWorld, run: Run, error: unknown): Promise<void> {
  const away = silenceOf(run, world.clock.now());
  const asSeen = isLong(away) ? await hostAsSeen(world, run, error) : undefined;
  if (asSeen && (await guardAsSeen(world, run, asSeen, error))) return;
  const now = await readRun(world.table, run.id);
  // Another step changed the run and will continue it.
  if (now?.phase !== 'guarding' || now.version !== run.version) return;
  limitHostWait(run.id, away.since + longestHostOutage, world.clock.now());
  const waiting = await saveOrAgain(world, now, { away, step: freedStep(now), status: 'open', since: new Date(world.clock.now()).toISOString() });
  await releaseAndWake(world, waiting);
  await queueStep(world, waiting, nextLook);
}

/** Returns false if the snapshot lacks something the check needs; the run then waits for GitHub. */
async function guardAsSeen(world: ControlWorld, run: Run, codeHost: ControlWorld['codeHost'], away: unknown): Promise<boolean> {
  try {
    await guard({ ...world, codeHost }, run);
  } catch (error) {
    if (error === away) return false;
    throw error;
  }
  return true;
}
