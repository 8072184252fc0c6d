import { effectsDigest, findPlanDocument } from '../../../model/approval/plan-document.ts';
import { isAwaitingApproval } from '../../../model/phase/phase.ts';
import { isSameSelection } from '../../../model/run/purpose/selection.ts';
import { isUnconsumed, type Run, type RunWithRequest } from '../../../model/run/run.ts';
import { absent, all, lacks, present } from '../../../ports/table.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { cardPurpose, pendingPost, readPosted } from '../../../store/runs/post-once.ts';
import { readIntactRun } from '../../../store/runs/run-store.ts';
import { isText } from '../../../table/damaged.ts';
import { chatKey } from '../../../table/keys.ts';
import { write } from '../../../table/write.ts';
import { readPublishedIds } from '../outbox/published.ts';

/**
 * Reuses the Slack card of a superseded request that had the same effects, so approvers see one card. Call before ending the older run, so its
 * result is not shown there. Safe to repeat after a crash.
 */
export async function inheritCard(
  ports: Pick<Ports, 'objects' | 'chat' | 'table' | 'clock' | 'ids'>,
  run: RunWithRequest,
): Promise<void> {
  if (!ports.chat || !run.settings.slack || (await readPosted(ports, run, cardPurpose))) return;
  const older = (await readPublishedIds(ports, run)).card?.run;
  if (!isText(older) || older === run.id) return;
  const [from, card] = [await readIntactRun(ports.table, older), await readPosted(ports, { id: older }, cardPurpose)];
  // A slow older run must not take a newer run's card, which would remove its buttons.
  if (!from || from.request.startedAt > run.request.startedAt) return;
  if (card?.ts === undefined || card.channel !== run.settings.slack.channel || !(await sameEffects(ports, run, from)))
    return;
  if (card.passedTo === undefined)
    await write(ports, chatKey(older, cardPurpose), { set: { passedTo: run.id } }, all(present, lacks('passedTo')));
  else if (card.passedTo !== run.id) return;
  const put = { ...pendingPost(ports, run, card.channel), ts: card.ts };
  await write(ports, chatKey(run.id, cardPurpose), { put }, absent);
}

/** Whether the older run still awaits approval for the same effects. */
async function sameEffects(ports: Pick<Ports, 'objects'>, run: RunWithRequest, older: Run): Promise<boolean> {
  if (!isAwaitingApproval(older) || !isUnconsumed(older)) return false;
  const [now, before] = await Promise.all(
    [run.approval.request, older.approval.request].map(({ digest }) => findPlanDocument(ports.objects, digest)),
  );
  if (!now?.document || !before?.document || now.document.kind !== before.document.kind) return false;
  if (!isSameSelection(now.document.selection, before.document.selection)) return false;
  return effectsDigest(now.document) === effectsDigest(before.document);
}
