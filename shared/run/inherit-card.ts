import { effectsDigest, findPlanDocument } from '../approvals/plan-document.ts';
import { absent, all, lacks, present } from '../table/condition.ts';
import { chatKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { questionOf, type Run } from './items.ts';
import { postedCard, readPosted, startPost } from './post-once.ts';
import { readRun } from './run-store.ts';
import { readShown } from './shown.ts';
import type { ControlWorld } from './world.ts';

/**
 * Reuses the Slack card of a superseded request that had the same effects, so approvers see one card. Call before ending the older run, so its
 * result is not shown there. Safe to repeat after a crash.
 */
export async function inheritCard(world: ControlWorld, run: Run): Promise<void> {
  if (!world.chat || !run.slack || (await readPosted(world, run, postedCard))) return;
  const older = (await readShown(world, run)).card?.run;
  if (older === undefined || older === run.id) return;
  const [from, card] = [await readRun(world.table, older), await readPosted(world, { id: older }, postedCard)];
  // A slow older run must not take a newer run's card, which would remove its buttons.
  if (!from || from.startedAt > run.startedAt) return;
  if (card?.ts === undefined || card.channel !== run.slack.channel || !(await sameEffects(world, run, from))) return;
  if (card.passedTo === undefined) await write(world, chatKey(older, postedCard), { set: { passedTo: run.id } }, all(present, lacks('passedTo')));
  else if (card.passedTo !== run.id) return;
  await write(world, chatKey(run.id, postedCard), { put: { ...startPost(world, run, card.channel), ts: card.ts } }, absent);
}

/** Whether the older run still awaits approval for the same effects. */
async function sameEffects(world: ControlWorld, run: Run, older: Run): Promise<boolean> {
  if (!older.question || older.honoured?.q === older.question.q || older.phase !== 'awaiting') return false;
  const [now, before] = await Promise.all([questionOf(run), older.question].map(({ digest }) => findPlanDocument(world.objects, digest)));
  if (!now?.document || !before?.document || now.document.kind !== before.document.kind) return false;
  return effectsDigest(now.document) === effectsDigest(before.document);
}
