import { closeQuestion, openQuestion, reopenQuestion } from '../approvals/question.ts';
import { problemOf } from '../errors/error.ts';
import { readHead } from '../ledger/head.ts';
import { wakeTickers } from '../ticks/look-after.ts';
import { closeEarly } from './close-early.ts';
import { forgetSecrets } from './forget-secrets.ts';
import { nextLook, watchedHost } from './host-away.ts';
import { inheritCard } from './inherit-card.ts';
import { questionOf, type Run } from './items.ts';
import { queueStep } from './phase.ts';
import { publish } from './publish.ts';
import { readAsked } from './read-asked.ts';
import { logEvent } from './run-log.ts';
import { runAddress, runScope } from './run-scope.ts';
import { freeStep, readRun } from './run-store.ts';
import { supersedeOlderRuns, takePlace, tookItsPlace } from './supersede.ts';
import { toQuestion } from './tell-machine.ts';
import { limitHostWait } from './wait-limits.ts';
import type { ControlWorld } from './world.ts';
import { judgeAskedWorld, type Past } from './world-judgement.ts';

/**
 * Publishes the plan, supersedes older runs and stores the approval request. The request is written last, so its existence proves the other
 * steps are done (P2). Returns false if the run was outdated and has ended, or if GitHub is unavailable and the step will be retried.
 */
export async function putQuestion(world: ControlWorld, run: Run): Promise<boolean> {
  const { q, digest, expiresAt } = questionOf(run);
  const past = await pastOrAway(world, run);
  if (past === 'away') return comeBack(world, run);
  if (past) {
    await closeEarly(world, run, past.is, past.why);
    return false;
  }
  await publish(world, run, await readAsked(world, run));
  await forgetSecrets(world, run, 'plan');
  await inheritCard(world, run);
  await supersedeOlderRuns(world, run);
  await logEvent(world, run, 'asked', { detail: digest });
  const askedAt = new Date(world.clock.now()).toISOString();
  const shown = run.report === undefined ? {} : { report: run.report };
  await openQuestion(world, { run: run.id, q, digest, askedAt, expiresAt, ...shown }, runAddress(run));
  await wakeTickers(world, run);
  return stillAsks(world, run);
}

/** Reopens a request that the approval check closed before parking the run again. */
export async function askAgain(world: ControlWorld, run: Run): Promise<boolean> {
  const { q, digest } = questionOf(run);
  await reopenQuestion(world, { q, digest, run: run.id }, runAddress(run));
  return stillAsks(world, run);
}

/** If the run ended or proceeded while the request was being written, closes the request. Returns whether it is still open. */
async function stillAsks(world: ControlWorld, run: Run): Promise<boolean> {
  const { q, digest } = questionOf(run);
  const now = await readRun(world.table, run.id);
  if (now && now.phase !== 'done' && now.question?.q === q && now.question.digest === digest && now.honoured?.q !== q) return true;
  await closeQuestion(world, { q, digest, run: run.id });
  return false;
}

/** A GitHub outage only delays the request. Local git errors are thrown. */
async function pastOrAway(world: ControlWorld, run: Run): Promise<Past | 'away' | undefined> {
  const watched = watchedHost(world);
  try {
    return await whatIsPast(watched.world, run);
  } catch (error) {
    if (world.stack === 'embedded' || !watched.away(error)) throw error;
    world.log.warn('approval request delayed because GitHub is unavailable', { run: run.id, code: problemOf(error).code });
    return 'away';
  }
}

async function comeBack(world: ControlWorld, run: Run): Promise<false> {
  limitHostWait(run.id, questionOf(run).expiresAt, world.clock.now());
  await freeStep(world, run);
  await queueStep(world, run, nextLook);
  return false;
}

/** The commit may have been superseded during planning, and events can arrive out of order. */
async function whatIsPast(world: ControlWorld, run: Run): Promise<Past | undefined> {
  const past = await judgeAskedWorld(world, run, await readHead(world.table, runScope(run)));
  if (past) return past;
  const newer = await takePlace(world, run);
  return newer && { is: 'superseded', why: tookItsPlace(newer).message };
}

/** Moves the state machine to RequestApproval, starting an execution if needed. Idempotent. */
export async function driveQuestion(world: ControlWorld, run: Run): Promise<void> {
  // The execution waits in Guard after a failed recheck, and in Replan after a replan.
  for (const waiting of [run.replan, run.guard]) {
    if (waiting !== undefined && (await world.machine.succeed(waiting.token, toQuestion(world, run))) === 'done') return;
  }
  await startExecution(world, run);
}

export function startExecution(world: ControlWorld, run: Run): Promise<'started' | 'exists'> {
  const { expiresSeconds } = toQuestion(world, run);
  return world.machine.start(run.execution as string, { enter: 'ask', run: run.id, group: run.repository.id, expiresSeconds });
}
