import type { PlanStale, RunReport } from '../../model/run/report.ts';
import type { ChatMessage } from '../../ports/chat.ts';
import {
  changedResourceNames,
  resourceLabelsOf,
  shortDigest,
  unseenEditsText,
} from '../text/approval/approval-text.ts';
import { section } from './block-kit.ts';
import { code, mentionGroup, mentionUser, message, slackDate } from './mrkdwn.ts';

/** A reply in a card's thread. `id` is used to find it again. */
const threadReply = (id: string, text: string): ChatMessage => ({ text, blocks: [section(text, id)] });

const maxNames = 3;

/**
 * Tells earlier approvers what changed and asks them to review the new plan.
 * @param report the new approval request's report.
 * @param people Slack ids, or GitHub logins for unmapped users.
 */
export function stalePlanReply(
  id: string,
  stop: PlanStale,
  report: Pick<RunReport, 'lines' | 'done' | 'drift'>,
  people: readonly string[],
): ChatMessage {
  const to = people.length === 0 ? '' : `${people.map(mentionUser).join(' ')} `;
  const again = stop.replanned === null ? '' : ` (plan ${code(shortDigest(stop.replanned))})`;
  return threadReply(id, `${to}${stalePlanText(stop, report)}. Please review the new plan above${again}.`);
}

/** Explains in mrkdwn why an approved plan stopped and how much of it was applied. */
function stalePlanText(stop: PlanStale, report: Pick<RunReport, 'lines' | 'done' | 'drift'>): string {
  if (stop.waited) return `The dependencies of line ${code(stop.step)} are applied and the next plan is ready`;
  const { done = [] } = report;
  const applied = done.length === 0 ? 'Nothing was applied' : `Already applied: ${listOf(done)}`;
  const edited = stop.edited?.map((name) => code(name, 100));
  if (edited) return `${unseenEditsText(edited, code(shortDigest(stop.approved)))}. ${applied}`;
  const names = changedResourceNames(stop, resourceLabelsOf(report));
  const drift = stop.step === 'guard' ? 'the live state' : `the live state of line ${code(stop.step)}`;
  const unnamed = { state: stop.recipe ? 'a recipe' : 'the ledger', drift }[stop.cause];
  const changed = names.length > 0 ? `${listOf(names)} ${names.length === 1 ? 'has' : 'have'}` : `${unnamed} has`;
  return `Approved plan ${code(shortDigest(stop.approved))} is out of date: ${changed} changed. ${applied}`;
}

function listOf(names: readonly string[]): string {
  const more = names.length > maxNames ? ` and ${names.length - maxNames} more` : '';
  return `${names
    .slice(0, maxNames)
    .map((name) => code(name, 100))
    .join(', ')}${more}`;
}

/** A reminder about an open approval request. @param expiresAt epoch ms. */
export function reminder(id: string, expiresAt: number, mention: string | undefined): ChatMessage {
  const text = `${mention === undefined ? '' : `${mentionGroup(mention)} `}Still waiting for approval. The request expires ${slackDate(expiresAt)}.`;
  return threadReply(id, text);
}

/** Tells the user why their click was refused. */
export const refusalText = (why: string): string => `⛔ ${message(why, 1000)}`;

/** @param texts plain sentences on what a Hold, Lift hold or Roll back click did. */
export const holdRecordedText = (texts: readonly string[]): string =>
  texts.map((text) => message(text, 1000)).join('\n');

export const decisionRecordedText = (verdict: 'approve' | 'reject', digest: string): string =>
  `${verdict === 'approve' ? '✅ Your approval' : '⛔ Your rejection'} of plan ${code(shortDigest(digest))} is recorded.`;
