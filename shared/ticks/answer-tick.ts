import { issueItemOf } from '../dashboard/issue-item.ts';
import type { Tick } from '../dashboard/tick.ts';
import { type Problem, problemOf } from '../errors/error.ts';
import { passes } from '../intake/passes.ts';
import type { Repository } from '../ports/code-host.ts';
import type { ControlWorld } from '../run/world.ts';
import { issueKey } from '../table/keys.ts';
import { refuseTick } from './end-tick.ts';
import { judgeTick } from './judge-tick.ts';
import { rescanTick } from './rescan-tick.ts';
import { joinRun, startTicked } from './start-ticked.ts';
import { whoTicked } from './who-may-tick.ts';

/** A request expires unless its run starts applying within this time. */
export const tickLasts = 3_600_000;
/** How long to retry while GitHub is unavailable. A request is never authorized without a lookup. */
const unansweredFor = 600_000;

/** Authorizes a new request, then starts a run, approves a waiting run or refuses. A retry after a crash finds the run that this request already started. */
export async function answerTick(world: ControlWorld, tick: Tick, sk: string): Promise<void> {
  // mutation-point: dashboard.join-run
  if (await joinRun(world, tick, sk)) return;
  const refused = await orUnanswered(world, tick, () => judgeAndStart(world, tick, sk));
  if (refused) await refuseTick(world, tick, refused);
}

async function judgeAndStart(world: ControlWorld, tick: Tick, sk: string): Promise<Problem | undefined> {
  const by = whoTicked(tick);
  if ('code' in by) return by;
  // mutation-point: dashboard.late-request
  if (tick.late) return { code: 'TICK_STALE', message: 'The checkbox was selected on an outdated page, after an earlier request had finished.' };
  const expiresAt = Date.parse(tick.at) + tickLasts;
  if (expiresAt <= world.clock.now())
    return { code: 'EXPIRED', message: 'The request expired because it was not processed within an hour.', hint: 'Select the checkbox again.' };
  const repository = await repositoryOf(world, tick.repository);
  if (!repository) return { code: 'NOT_FOUND', message: 'The repository was not found on GitHub.' };
  const { box } = tick;
  if (box === 'rescan') return rescanTick(world, tick, sk, repository, by.login);
  const judged = await judgeTick(world, { ...tick, box }, repository, by.login);
  if ('code' in judged) return judged;
  await startTicked(world, { ...tick, box }, sk, { ...judged, by: by.login, expiresAt });
  return undefined;
}

/** Rethrows transient errors so that the message is retried. After the deadline, a GitHub failure refuses the request instead. */
async function orUnanswered(world: ControlWorld, tick: Tick, judge: () => Promise<Problem | undefined>): Promise<Problem | undefined> {
  try {
    return await judge();
  } catch (error) {
    const problem = problemOf(error);
    if (!passes(problem)) return problem;
    if (isOurs(problem) || world.clock.now() < Date.parse(tick.at) + unansweredFor) throw error;
    return { code: 'TICK_UNVERIFIED', message: 'GitHub was unavailable, so your permissions could not be verified.' };
  }
}

const isOurs = ({ code }: Problem): boolean => code === 'INTERNAL' || code === 'STORE_UNREACHABLE';

/** Fetches the repository again, because its name or default branch may have changed. */
async function repositoryOf(world: ControlWorld, id: string): Promise<Repository | undefined> {
  const known = issueItemOf(await world.table.get(issueKey(id)))?.repository;
  const found = known && (await world.codeHost.repository(known));
  return found?.id === id && world.serves(found) ? found : undefined;
}
