import { freeAnswers } from '../approvals/decision.ts';
import type { Approvals, Judged } from '../approvals/judge-decisions.ts';
import { type Question, readQuestion, storeToken } from '../approvals/question.ts';
import { problemOf } from '../errors/error.ts';
import type { Freeze } from '../freeze/freeze.ts';
import { frozen } from '../freeze/frozen.ts';
import { announceStops } from '../guard/stale.ts';
import { readHead } from '../ledger/head.ts';
import { decideAsTicked } from '../ticks/tickers.ts';
import { isCancelled } from './cancel.ts';
import { showCard } from './card.ts';
import { judgeAsked, sureOf } from './decided.ts';
import { endAsked, ranOut } from './end-asked.ts';
import { endSilence, isLong, isNextLook, nextLook, silenceOf, type WatchedHost, watchedHost } from './host-away.ts';
import { questionOf, type Run } from './items.ts';
import { newerOpenRun } from './open-runs.ts';
import { queueStep } from './phase.ts';
import { publish } from './publish.ts';
import { askAgain, putQuestion, startExecution } from './put-question.ts';
import { readAsked } from './read-asked.ts';
import { runScope } from './run-scope.ts';
import { freedStep, freeStep, saveOrAgain } from './run-store.ts';
import { hostAsSeen, keepPolicy } from './seen.ts';
import { tookItsPlace } from './supersede.ts';
import type { ControlWorld } from './world.ts';
import { judgeAskedWorld } from './world-judgement.ts';

/**
 * The control step of a run waiting for approval. Stores the task token first, then evaluates decisions and expiry. With enough approvals it
 * completes the token, or starts the approval check itself if no task is waiting (P7). GitHub errors leave the request open for the sweep to
 * retry.
 */
export async function tendQuestion(world: ControlWorld, asked: Run, arrival?: { token: string; entered: string }): Promise<void> {
  const { q, digest, expiresAt } = questionOf(asked);
  const found = await readQuestion(world.table, digest, asked.id, q);
  // mutation-point: request.store-token
  const question = arrival && found ? await storeToken(world, found, arrival.token, arrival.entered) : found;
  // mutation-point: request.stop-check
  if (asked.stopping) return endAsked(world, asked, isCancelled(asked) ? 'cancelled' : asked.stopping.cause === 'died' ? 'failed' : 'superseded');
  // Create the request if a crash after the phase swap prevented it.
  if (!question) return (await putQuestion(world, asked)) ? tendQuestion(world, asked, arrival) : undefined;
  if (asked.options.ticked) await decideAsTicked(world, asked, { q, digest });
  const newer = await newerOpenRun(world, asked);
  // mutation-point: request.newer-run
  if (newer) return endAsked(world, asked, 'superseded', { problem: tookItsPlace(newer) });
  const watched = watchedHost(world);
  const { run, verdict, counted, approvals } = await judgedOrAway(world, asked, watched);
  // mutation-point: request.rejected
  if (verdict === 'reject') return endAsked(world, run, 'rejected', { answers: await sureOf(world, run, counted) });
  const freeze = await frozen(world, run);
  // An approved plan waits out a freeze without needing a new approval.
  const waits = verdict === undefined || freeze !== undefined;
  // mutation-point: request.expiry
  if (waits && expiresAt <= world.clock.now()) {
    const kept = verdict === undefined ? {} : { problem: ranOut(run, freeze) };
    return endAsked(world, run, 'expired', { answers: await sureOf(world, run, counted), ...kept });
  }
  // Skip this for approved plans (the approval check does it) and new requests (just done).
  const past = waits && !arrival ? await whileHostAnswers(world, run, () => pastOf(watched.world, run)) : undefined;
  if (watched.hasAnswered()) await endSilence(world, run);
  // A newer commit supersedes this run only once it requests approval, which may never happen (P7).
  if (past && !past.newer) return endAsked(world, run, past.is, { problem: { code: past.is === 'stale' ? 'STALE' : 'SUPERSEDED', message: past.why } });
  // mutation-point: request.continue-without-token
  if (!waits && !(await tellGuard(world, run, question))) return guardUntold(world, run);
  // A restarted local emulator has lost its executions. Starting an existing one does nothing.
  if (waits && !arrival) await startExecution(world, run);
  if (!waits) return freeStep(world, run);
  if (question.state === 'closed' && !(await askAgain(world, run))) return freeStep(world, run);
  // mutation-point: request.release-decisions
  await freeAnswers(world, { q, digest, run: run.id }, run.step?.attempt ?? 0);
  if (run.round > 1) await announceStops(world, run);
  const told = await tellStanding(world, run, approvals, freeze);
  await showCard(world, told);
  return freeStep(world, told);
}

/** Evaluates the decisions. During a GitHub outage, polls every minute until break-glass is allowed, then evaluates AWS principals against the snapshot. */
async function judgedOrAway(
  world: ControlWorld,
  asked: Run,
  watched: WatchedHost,
): Promise<Pick<Judged, 'verdict' | 'counted' | 'approvals'> & { readonly run: Run }> {
  let silent: unknown;
  const judged = await whileHostAnswers(world, asked, () =>
    judgeAsked(watched.world, asked).catch((error: unknown) => {
      if (watched.away(error)) silent = error;
      throw error;
    }),
  );
  const run = await keepPolicy(world, asked, watched.policy());
  if (judged) return { run, ...judged };
  if (silent === undefined || world.stack === 'embedded') return { run, counted: [] };
  const now = world.clock.now();
  const away = silenceOf(run, now);
  const noted = await saveOrAgain(world, run, { away });
  if (!isLong(away) && isNextLook(run, now)) await queueStep(world, noted, nextLook);
  const codeHost = isLong(away) ? await hostAsSeen(world, noted, silent) : undefined;
  if (!codeHost) return { run: noted, counted: [] };
  const { verdict, counted } = await judgeAsked({ ...world, codeHost }, noted);
  return { run: noted, counted, ...(verdict === undefined ? {} : { verdict }) };
}

/** Publishes partial approvals and any blocking freeze when they change. */
async function tellStanding(world: ControlWorld, run: Run, approvals: Approvals | undefined, freeze: Freeze | undefined): Promise<Run> {
  const { q } = questionOf(run);
  const told = run.approvals?.q === q ? run.approvals.by : [];
  const shown = run.frozen?.q === q ? run.frozen : undefined;
  if (String(approvals?.by ?? told) === String(told) && freeze?.until === shown?.until && freeze?.reason === shown?.reason) return run;
  const { frozen: _ended, ...thawed } = run;
  const next = { ...(approvals && { approvals: { q, ...approvals } }), ...(freeze && { frozen: { ...freeze, q } }) };
  await publish(world, run, await readAsked(world, { ...thawed, ...next }));
  return saveOrAgain(world, run, next, freeze ? [] : ['frozen']);
}

const pastOf = async (world: ControlWorld, run: Run) => judgeAskedWorld(world, run, await readHead(world.table, runScope(run)));

/** Returns undefined on a code host error. */
async function whileHostAnswers<T>(world: ControlWorld, run: Run, ask: () => Promise<T>): Promise<T | undefined> {
  try {
    return await ask();
  } catch (error) {
    const { code, message } = problemOf(error);
    if (code !== 'CODE_HOST' && code !== 'GIT_FAILED' && !code.startsWith('PROVIDER_')) throw error;
    world.log.warn('approval request delayed because GitHub is unavailable', { run: run.id, code, why: world.redactor.mask(message) });
    return undefined;
  }
}

/** Sends the execution to the Guard state. Returns false if no task is waiting. */
async function tellGuard(world: ControlWorld, run: Run, { token }: Question): Promise<boolean> {
  if (token === undefined) return (await startExecution(world, run)) === 'started';
  return (await world.machine.succeed(token, { next: 'guard' })) === 'done';
}

async function guardUntold(world: ControlWorld, run: Run): Promise<void> {
  const since = new Date(world.clock.now()).toISOString();
  await saveOrAgain(world, run, { phase: 'guarding', status: 'open', since, step: freedStep(run) });
  await queueStep(world, run);
}
