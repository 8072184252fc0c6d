import { failedRequest } from '../../../errors/details.ts';
import { isTemporary, problemOf } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { Decision } from '../../../model/approval/decision.ts';
import { hasEnded, isAwaitingApproval } from '../../../model/phase/phase.ts';
import { appliesPlan } from '../../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { kindOf, type Run, type RunWithRequest, runAddress } from '../../../model/run/run.ts';
import type { Chat, ChatMessage, ChatMessageRef } from '../../../ports/chat.ts';
import { all, lacks, present } from '../../../ports/table.ts';
import { openCard } from '../../../render/slack/card.ts';
import { approvedCard, duplicateCard, endedCard } from '../../../render/slack/closed-card.ts';
import { linkedMessage } from '../../../render/slack/console-links.ts';
import type { CardContext } from '../../../render/slack/slack-view.ts';
import { consolePage, inConsole } from '../../../render/text/console-page.ts';
import { rollbackOffer } from '../../../render/text/run/rollback-offer.ts';
import type { BasePorts, Ports } from '../../../runtime/ports.ts';
import { isFirstRelease } from '../../../store/receipts/releases.ts';
import { queueStep } from '../../../store/runs/phase.ts';
import {
  blockIdOf,
  cardPurpose,
  findPost,
  type PostedMessage,
  postedOf,
  postOnce,
  readPosted,
} from '../../../store/runs/post-once.ts';
import { readCurrentReport } from '../../../store/runs/reports.ts';
import { readIntactRun } from '../../../store/runs/run-store.ts';
import { markUnpublished } from '../../../store/runs/unpublished.ts';
import { chatKey } from '../../../table/keys.ts';
import { write } from '../../../table/write.ts';
import { checkUrlOf, isPublished, showReportOnCheck } from '../github/run-check.ts';
import {
  savePublishedIds,
  tryPublish,
  unlessSlackIsOff,
  withChainState,
  withInstallationName,
} from '../outbox/published.ts';
import { hasFailed, hasSlackFailure, mayHaveCard, recordSlackFailure } from '../outbox/slack-failure.ts';
import { failureChannel } from './slack-channel.ts';
import { postPlanChangedReply, postReminder } from './slack-thread.ts';

/**
 * Posts the approval request's Slack card, thread replies and reminders. Called on every step of a parked run, so missed posts are retried.
 * Slack errors are named on the check and never affect the request.
 */
export async function showCard(ports: Ports, run: RunWithRequest): Promise<void> {
  const { chat } = ports;
  const { slack } = run.settings;
  if (!chat || !slack) return;
  const { isNews } = await tryCard(ports, run, async () => {
    const { q, digest } = run.approval.request;
    const report = withInstallationName(
      ports,
      run,
      await withChainState(ports, run, await readCurrentReport(ports, run)),
    );
    const buttonValue = { repository: run.repository.id, run: run.id, q, digest };
    const facts = {
      ...(await loadCardFacts(ports, run)),
      asked: buttonValue,
      ...definedFields({ mention: slack.mention }),
    };
    const place = await upsertCard(ports, chat, run, slack.channel, openCard(report, facts));
    if (!place) return;
    await postPlanChangedReply(ports, chat, run, place, report);
    await postReminder(ports, chat, run, place);
  });
  if (isNews) await showReportOnCheck(ports, run, await readCurrentReport(ports, run));
}

/** Replaces the card's buttons with the approvers' names. */
export async function showApproved(ports: Ports, run: Run, approvedBy: readonly string[]): Promise<void> {
  if (!run.settings.slack) return;
  await change(ports, run, async (facts) =>
    approvedCard(withInstallationName(ports, run, await readCurrentReport(ports, run)), { ...facts, approvedBy }),
  );
}

/** Repeats {@link showApproved} for a run that is still at work, if Slack refused it. */
export async function repairApprovedCard(ports: Ports, run: Run): Promise<void> {
  if (run.settings.slack && run.approval.consumed && (await hasSlackFailure(ports, run)))
    await showApproved(ports, run, approverNames(run.approval.consumed.decisions));
}

const approverNames = (decisions: readonly Decision[]): string[] => decisions.map(({ person }) => person.name);

const hasWayBack = async ({ objects }: Ports, run: Run, report: RunReport): Promise<boolean> =>
  rollbackOffer(report) !== undefined && !(await isFirstRelease(objects, runAddress(run), run.commit));

/** Shows the round's result on the card. A failed release that has no card gets one. Returns false if it must be repeated. */
export async function showResultOnCard(ports: Ports, run: Run, report: RunReport): Promise<boolean> {
  const { chat } = ports;
  if (!chat || report.status === 'awaiting' || !mayHaveCard(run, report)) return true;
  const render = async (facts: CardContext) =>
    endedCard(
      withInstallationName(ports, run, await withChainState(ports, run, report)),
      facts,
      await hasWayBack(ports, run, report),
    );
  const known = await readPosted(ports, run, cardPurpose);
  if (!hasFailed(report) || known?.ts !== undefined || !(known || isRelease(ports, run)))
    return change(ports, run, render);
  let channel = known?.channel ?? run.settings.slack?.channel;
  const isKnown = await tryPublish(ports, run, async () => {
    channel ??= await failureChannel(ports, run.repository, run.environment);
  });
  if (channel === undefined) return isKnown;
  const to = channel;
  const show = async () => void (await upsertCard(ports, chat, run, to, await render(await loadCardFacts(ports, run))));
  return (await tryCard(ports, run, show)).isShown;
}

/** An apply of the default branch. */
const isRelease = (ports: Pick<Ports, 'codeHost'>, run: Run): boolean =>
  isPublished(ports, run) &&
  run.pullRequest === undefined &&
  run.branch === run.repository.defaultBranch &&
  appliesPlan(kindOf(run));

/** Updates the card of a paused or finished run, in case its last edit was lost. */
export async function repairCard(ports: Ports, run: Run): Promise<void> {
  if (!ports.chat || !run.settings.slack || !run.approval.request || run.progress.report === undefined) return;
  const report = await readCurrentReport(ports, run);
  const result = report.status === 'awaiting' && run.outcome ? { ...report, status: run.outcome } : report;
  if (!(await showResultOnCard(ports, run, result))) await markUnpublished(ports, run);
}

/** Refreshes a card that was clicked after its request closed: it missed its final edit or is a duplicate. Errors are only logged. */
export async function refreshClickedCard(ports: Ports, run: Run, clicked: ChatMessageRef): Promise<void> {
  const { chat } = ports;
  const known = await readPosted(ports, run, cardPurpose);
  if (!chat || !known) return;
  if (known.damaged || (known.channel === clicked.channel && known.ts === clicked.ts)) {
    // mutation-point: slack.repair-card
    if (known.passedTo !== undefined) await refreshNewOwnersCard(ports, known);
    return hasEnded(run) ? repairCard(ports, run) : undefined;
  }
  const page = consolePage(inConsole(ports, run.repository), run.id);
  const message = linkedMessage(duplicateCard(blockIdOf(run, 'stray')), page);
  await tryPublish(ports, run, () => unlessSlackIsOff(ports, run, () => chat.update(clicked, message)));
}

/** Posts or updates the card. Returns its location, or undefined if a newer run now owns it. */
async function upsertCard(
  ports: BasePorts,
  chat: Chat,
  run: Run,
  channel: string,
  message: ChatMessage,
): Promise<ChatMessageRef | undefined> {
  const known = await readPosted(ports, run, cardPurpose);
  if (await findNewOwner(ports, known)) return undefined;
  const place = await postOnce(ports, chat, run, cardPurpose, channel, message);
  const shown = hashOf(message);
  if (known?.shown === shown) return place;
  // A new post is already current; an existing one may not be.
  if (known) await chat.update(place, message);
  if (known?.shown === undefined && isAwaitingApproval(run))
    await savePublishedIds(ports, run, { card: { run: run.id } });
  await recordCardContent(ports, run, { set: { shown } });
  return place;
}

async function change(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'chat' | 'redactor'>,
  run: Run,
  render: (facts: CardContext) => Promise<ChatMessage>,
): Promise<boolean> {
  const { chat } = ports;
  const known = chat && (await readPosted(ports, run, cardPurpose));
  if (!chat || !known || (await findNewOwner(ports, known))) return true;
  const { isShown } = await tryCard(ports, run, async () => {
    const message = await render(await loadCardFacts(ports, run));
    const shown = hashOf(message);
    const place = known.shown === shown ? undefined : await locateCard(ports, chat, run, known);
    if (!place) return;
    await editOrScheduleRetry(ports, run, known, () => chat.update(place, message));
    await recordCardContent(ports, run, { set: { ts: place.ts, shown }, remove: ['tries'] });
  });
  return isShown;
}

/** The newer run that took over the card. An interrupted takeover does not count. */
async function findNewOwner(
  ports: Pick<Ports, 'table'>,
  known: PostedMessage | undefined,
): Promise<{ readonly id: string; readonly card: PostedMessage } | undefined> {
  if (known?.passedTo === undefined) return undefined;
  const card = await readPosted(ports, { id: known.passedTo }, cardPurpose);
  return card && { id: known.passedTo, card };
}

/**
 * Records the card's content hash after an edit. Slack has no conditional edits, so a slow worker can overwrite a card that a newer run took
 * over; that run is then asked to render it again. After a crash in between, the next click repairs the card.
 */
async function recordCardContent(
  ports: BasePorts,
  run: Run,
  change: { readonly set: { readonly shown: string; readonly ts?: string }; readonly remove?: string[] },
) {
  const key = chatKey(run.id, cardPurpose);
  // mutation-point: slack.card-owner
  const noted = await write(ports, key, change, all(present, lacks('passedTo')));
  const found = noted.won ? undefined : postedOf(noted.found);
  if (!found) return;
  if (await findNewOwner(ports, found)) return refreshNewOwnersCard(ports, found);
  await write(ports, key, change, present);
}

/** Clears the current owner's content hash and wakes that run, forcing it to render the card again. */
async function refreshNewOwnersCard(ports: BasePorts, passed: PostedMessage): Promise<void> {
  const by = await findNewOwner(ports, passed);
  if (!by) return;
  if (by.card.passedTo !== undefined) return refreshNewOwnersCard(ports, by.card);
  await write(ports, chatKey(by.id, cardPurpose), { set: {}, remove: ['shown'] }, present);
  const newer = await readIntactRun(ports.table, by.id);
  if (newer) await queueStep(ports, newer);
}

/** Failed edits are retried with backoff, before the sweep takes over. */
const maxEditRetries = 4;

async function editOrScheduleRetry(
  ports: BasePorts,
  run: Run,
  { tries = 0 }: PostedMessage,
  edit: () => Promise<void>,
): Promise<void> {
  try {
    await edit();
  } catch (error) {
    if (isTemporary(problemOf(error).code) && tries < maxEditRetries) {
      await write(ports, chatKey(run.id, cardPurpose), { set: { tries: tries + 1 } }, present);
      await queueStep(ports, run, 60 * 2 ** tries);
    }
    throw error;
  }
}

/** A card is in the channel for the run's approvals, or else in the one for failed releases. */
async function locateCard(ports: BasePorts & Pick<Ports, 'codeHost'>, chat: Chat, run: Run, known: PostedMessage) {
  const channel =
    known.channel ?? run.settings.slack?.channel ?? (await failureChannel(ports, run.repository, run.environment));
  return channel === undefined ? undefined : findPost(ports, chat, run, cardPurpose, known, channel);
}

async function loadCardFacts(ports: Pick<Ports, 'codeHost' | 'table'>, run: Run): Promise<CardContext> {
  const checkUrl = await checkUrlOf(ports, run);
  const repositoryUrl = ports.codeHost.channels?.repositoryUrl(run.repository);
  return {
    id: blockIdOf(run, cardPurpose),
    ...definedFields({ repositoryUrl, asker: run.request.triggeredBy, checkUrl }),
  };
}

/** Writes to Slack and records whether that worked. `isNews`: the check's note about Slack has changed. A deleted card needs no repair. */
async function tryCard(
  ports: BasePorts & Pick<Ports, 'redactor'>,
  run: Run,
  show: () => Promise<void>,
): Promise<{ isShown: boolean; isNews: boolean }> {
  let why: string | undefined;
  await tryPublish(ports, run, () =>
    unlessSlackIsOff(ports, run, show).catch((error: unknown) => {
      if (failedRequest(error).error !== 'message_not_found') why = ports.redactor.mask(problemOf(error).message);
      throw error;
    }),
  );
  return { isShown: why === undefined, isNews: (await recordSlackFailure(ports, run, why)) === 'changed' };
}

const hashOf = (message: ChatMessage): string => sha256(JSON.stringify(message)).slice(0, 32);
