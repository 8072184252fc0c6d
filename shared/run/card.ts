import { createHash } from 'node:crypto';
import type { Code } from '../errors/codes.ts';
import { problemOf } from '../errors/error.ts';
import type { Chat, ChatMessage, ChatPlace } from '../ports/chat.ts';
import { type CardFacts, openCard } from '../surfaces/slack/card.ts';
import { approvedCard, endedCard, strayCard } from '../surfaces/slack/closed-card.ts';
import { all, lacks, present } from '../table/condition.ts';
import { chatKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { remind, tellWhatMoved } from './below-card.ts';
import { questionOf, type Run } from './items.ts';
import { queueStep } from './phase.ts';
import { attemptOf, blockIdOf, type PostedMessage, postedCard, postOnce, readPosted } from './post-once.ts';
import { readAsked } from './read-asked.ts';
import type { RunReport } from './report.ts';
import { readRun } from './run-store.ts';
import { attempt, readShown, saveShown } from './shown.ts';
import { shownBy } from './shown-by.ts';
import type { ControlWorld } from './world.ts';

/**
 * Posts the approval request's Slack card, thread replies and reminders. Called on every step of a parked run, so missed posts are retried.
 * Slack errors are logged and never affect the request.
 */
export async function showCard(world: ControlWorld, run: Run): Promise<void> {
  const { chat } = world;
  const { slack } = run;
  if (!chat || !slack) return;
  await tried(world, run, async () => {
    const { q, digest } = questionOf(run);
    const report = shownBy(world, await readAsked(world, run));
    const asked = { repository: run.repository.id, run: run.id, q, digest };
    const facts = { ...(await factsOf(world, run)), asked, ...(slack.mention === undefined ? {} : { mention: slack.mention }) };
    const place = await put(world, chat, run, slack.channel, openCard(report, facts));
    if (!place) return;
    await tellWhatMoved(world, chat, run, place, report);
    await remind(world, chat, run, place);
  });
}

/** Replaces the card's buttons with the approvers' names. */
export async function showApproved(world: ControlWorld, run: Run, approvedBy: readonly string[]): Promise<void> {
  await change(world, run, async (facts) => approvedCard(shownBy(world, await readAsked(world, run)), { ...facts, approvedBy }));
}

/** Shows the round's result on the card. Runs that never requested approval have no card. */
export async function showEnd(world: ControlWorld, run: Run, report: RunReport): Promise<void> {
  if (report.status !== 'awaiting') await change(world, run, async (facts) => endedCard(shownBy(world, report), facts));
}

/** Updates the card of a paused or finished run, in case its last edit was lost. */
export async function mendCard(world: ControlWorld, run: Run): Promise<void> {
  if (!world.chat || !run.slack || !run.question || run.report === undefined) return;
  const report = await readAsked(world, run);
  await showEnd(world, run, report.status === 'awaiting' && run.outcome ? { ...report, status: run.outcome } : report);
}

/** Refreshes a card that was clicked after its request closed: it missed its final edit or is a duplicate. Errors are only logged. */
export async function showFinal(world: ControlWorld, run: Run, clicked: ChatPlace): Promise<void> {
  const { chat } = world;
  const known = await readPosted(world, run, postedCard);
  if (!chat || !known) return;
  if (known.channel === clicked.channel && known.ts === clicked.ts) {
    // mutation-point: slack.repair-card
    if (known.passedTo !== undefined) await showAnew(world, known);
    return run.phase === 'done' ? mendCard(world, run) : undefined;
  }
  await tried(world, run, () => chat.update(clicked, strayCard(blockIdOf(run, 'stray'))));
}

/** Posts or updates the card. Returns its location, or undefined if a newer run now owns it. */
async function put(world: ControlWorld, chat: Chat, run: Run, channel: string, message: ChatMessage): Promise<ChatPlace | undefined> {
  const known = await readPosted(world, run, postedCard);
  if (await takenBy(world, known)) return undefined;
  const place = await postOnce(world, chat, run, postedCard, channel, message);
  const shown = hashOf(message);
  if (known?.shown === shown) return place;
  // A new post is already current; an existing one may not be.
  if (known) await chat.update(place, message);
  if (known?.shown === undefined) await saveShown(world, run, { card: { run: run.id } });
  await noteShown(world, run, { set: { shown } });
  return place;
}

async function change(world: ControlWorld, run: Run, render: (facts: CardFacts) => Promise<ChatMessage>): Promise<void> {
  const { chat } = world;
  if (!chat || !run.slack || !run.question) return;
  const known = await readPosted(world, run, postedCard);
  if (!known || (await takenBy(world, known))) return;
  await tried(world, run, async () => {
    const message = await render(await factsOf(world, run));
    const shown = hashOf(message);
    const place = known.shown === shown ? undefined : await placeOf(world, chat, run, known);
    if (!place) return;
    await orLater(world, run, known, () => chat.update(place, message));
    await noteShown(world, run, { set: { ts: place.ts, shown }, remove: ['tries'] });
  });
}

/** The newer run that took over the card. An interrupted takeover does not count. */
async function takenBy(world: ControlWorld, known: PostedMessage | undefined): Promise<{ readonly id: string; readonly card: PostedMessage } | undefined> {
  if (known?.passedTo === undefined) return undefined;
  const card = await readPosted(world, { id: known.passedTo }, postedCard);
  return card && { id: known.passedTo, card };
}

/**
 * Records the card's content hash after an edit. Slack has no conditional edits, so a slow worker can overwrite a card that a newer run took
 * over; that run is then asked to render it again. After a crash in between, the next click repairs the card.
 */
async function noteShown(
  world: ControlWorld,
  run: Run,
  change: { readonly set: { readonly shown: string; readonly ts?: string }; readonly remove?: string[] },
) {
  const key = chatKey(run.id, postedCard);
  // mutation-point: slack.card-owner
  const noted = await write(world, key, change, all(present, lacks('passedTo')));
  if (noted.won || noted.found === undefined) return;
  if (await takenBy(world, noted.found as unknown as PostedMessage)) return showAnew(world, noted.found as unknown as PostedMessage);
  await write(world, key, change, present);
}

/** Clears the current owner's content hash and wakes that run, forcing it to render the card again. */
async function showAnew(world: ControlWorld, passed: PostedMessage): Promise<void> {
  const by = await takenBy(world, passed);
  if (!by) return;
  if (by.card.passedTo !== undefined) return showAnew(world, by.card);
  await write(world, chatKey(by.id, postedCard), { set: {}, remove: ['shown'] }, present);
  const newer = await readRun(world.table, by.id);
  if (newer) await queueStep(world, newer);
}

/** Failed edits are retried with backoff, because a finished run has no further steps that would repair the card. */
const mostTries = 4;

async function orLater(world: ControlWorld, run: Run, { tries = 0 }: PostedMessage, edit: () => Promise<void>): Promise<void> {
  try {
    await edit();
  } catch (error) {
    if (passing.has(problemOf(error).code) && tries < mostTries) {
      await write(world, chatKey(run.id, postedCard), { set: { tries: tries + 1 } }, present);
      await queueStep(world, run, 60 * 2 ** tries);
    }
    throw error;
  }
}

const passing: ReadonlySet<Code> = new Set(['PROVIDER_AGAIN', 'PROVIDER_TRANSIENT', 'PROVIDER_TIMEOUT']);

/** Searches the channel if the response to the original post was lost. */
const placeOf = async (world: ControlWorld, chat: Chat, run: Run, known: PostedMessage) =>
  known.ts === undefined ? chat.find(known.channel, blockIdOf(run, postedCard), attemptOf(world, known)) : { channel: known.channel, ts: known.ts };

async function factsOf(world: ControlWorld, run: Run): Promise<CardFacts> {
  const { check } = await readShown(world, run);
  const checkUrl = check?.commit === run.commit ? world.codeHost.surfaces?.checkUrl(run.repository, check.id) : undefined;
  const repositoryUrl = world.codeHost.surfaces?.repositoryUrl(run.repository);
  return {
    id: blockIdOf(run, postedCard),
    ...(repositoryUrl === undefined ? {} : { repositoryUrl }),
    ...(run.triggeredBy === undefined ? {} : { asker: run.triggeredBy }),
    ...(checkUrl === undefined ? {} : { checkUrl }),
  };
}

/** Missing Slack credentials are not an error, because several installations may share one policy. */
async function tried(world: ControlWorld, run: Run, show: () => Promise<void>): Promise<void> {
  await attempt(world, run, async () => {
    try {
      await show();
    } catch (error) {
      if (problemOf(error).code !== 'SECRET_UNRESOLVED') throw error;
      world.log.info('Slack is not configured for this installation', { run: run.id, why: problemOf(error).message });
    }
  });
}

const hashOf = (message: ChatMessage): string => createHash('sha256').update(JSON.stringify(message)).digest('hex').slice(0, 32);
