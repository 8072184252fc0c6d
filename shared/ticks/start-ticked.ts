import { readDecisions } from '../approvals/decision.ts';
import { moveTick } from '../dashboard/move-tick.ts';
import type { Tick } from '../dashboard/tick.ts';
import { answerQuestion } from '../run/answer-question.ts';
import { createRun } from '../run/create-run.ts';
import { questionOf, type Run } from '../run/items.ts';
import { queueStep } from '../run/phase.ts';
import { readRun } from '../run/run-store.ts';
import type { ControlWorld } from '../run/world.ts';
import type { RowTick, TickAllowed } from './judge-tick.ts';
import { runOfBox } from './run-of-box.ts';
import type { Ticked } from './ticked.ts';
import { noteTicker } from './tickers.ts';

/** Resumes a request that had started or approved a run before a crash. Returns false if there is no such run. */
export async function joinRun(world: ControlWorld, tick: Tick, sk: string): Promise<boolean> {
  const { box, by } = tick;
  if (box === 'rescan' || !by) return false;
  if (await hasAnswered(world, tick, by.login)) return true;
  const found = await runOfBox(world, tick, sk);
  if (!found.mine) return false;
  await joined(world, { ...tick, box }, sk, found.mine, by.login);
  return true;
}

/** Carries out an authorized request: approves a run waiting on the same changes, joins the checkbox's unfinished run, or starts a new one. */
export async function startTicked(
  world: ControlWorld,
  tick: RowTick,
  sk: string,
  { run, asking, by, expiresAt }: TickAllowed & Pick<Ticked, 'by' | 'expiresAt'>,
): Promise<void> {
  if (asking) return answered(world, tick, sk, asking, by);
  const { start, id, open } = await runOfBox(world, tick, sk);
  if (!open) {
    const { box, digest, at, line } = tick;
    await createRun(world, start, {
      ...run,
      options: { busy: 'wait', ticked: { box, digest, by, at, tick: sk, expiresAt, ...(line === undefined ? {} : { line }) } },
    });
  }
  await joined(world, tick, sk, id, by);
}

/** Adds the requester to a run. If the run needs approval, its next step records the request as this user's approval. */
async function joined(world: ControlWorld, tick: RowTick, sk: string, run: string, login: string): Promise<void> {
  await noteTicker(world, run, { login, at: tick.at, tick: sk });
  await moveTick(world, tick, { state: 'working', started: run });
  await queueStep(world, { id: run, repository: { id: tick.repository } as Run['repository'] });
}

/** Approves a run that was started elsewhere. The run id is stored on the request first, because after a crash the row may no longer point to that run. */
async function answered(world: ControlWorld, tick: RowTick, sk: string, run: Run, login: string): Promise<void> {
  await noteTicker(world, run.id, { login, at: tick.at, tick: sk });
  const named = tick.started === run.id ? tick : await moveTick(world, tick, { state: 'asked', started: run.id });
  if (!named) return;
  await answerQuestion(world, run, questionOf(run), { verdict: 'approve', person: { name: login, through: 'tick' }, told: sk, at: tick.at });
  await moveTick(world, named, { state: 'done', started: run.id });
}

/** If the request's decision is already stored, wakes the run, finishes the request and returns true. */
async function hasAnswered(world: ControlWorld, tick: Tick, login: string): Promise<boolean> {
  const run = tick.started === undefined ? undefined : await readRun(world.table, tick.started);
  if (!run?.question) return false;
  const answers = await readDecisions(world.table, { ...run.question, run: run.id });
  if (!answers.some(({ person }) => person.through === 'tick' && person.name === login)) return false;
  await queueStep(world, run);
  await moveTick(world, tick, { state: 'done', started: run.id });
  return true;
}
