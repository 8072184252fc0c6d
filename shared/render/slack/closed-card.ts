/** Slack cards for closed approval requests. They keep the list of changes but cannot be decided. */

import { type RollbackTarget, rollbackButtonId } from '../../../events/slack.ts';
import { hintOf } from '../../advice/problem.ts';
import { anyReader, type Reader } from '../../advice/reader.ts';
import { readerOfRunProblem } from '../../advice/report.ts';
import { say } from '../../advice/sentences.ts';
import { everyProblem } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import type { LineReport } from '../../model/run/report.ts';
import type { ChatBlock, ChatMessage } from '../../ports/chat.ts';
import type { Repository } from '../../ports/code-host.ts';
import { decisionTexts, expirySteps } from '../text/approval-text.ts';
import { consolePage } from '../text/console-page.ts';
import { plain } from '../text/escape.ts';
import { deletedResources, lineStyle } from '../text/labels.ts';
import { failedLines, isProblemOf, outcomeOf, removalOf } from '../text/outcome.ts';
import {
  changesAmong,
  isDestructive,
  lineChanges,
  listedChanges,
  withGroupedChanges,
} from '../text/planned-changes.ts';
import { promotionTexts } from '../text/promotion.ts';
import { rollbackOffer } from '../text/rollback-offer.ts';
import { type ReadReport, readIn, type ShownReport } from '../text/shown-report.ts';
import { isWide } from '../text/values-hint.ts';
import { actions, button, context, rowsThatFit, section, sections } from './block-kit.ts';
import { slackPageLink } from './console-links.ts';
import type { CardContext } from './frame.ts';
import { fallback, footer, nameOf, sourceLine } from './frame.ts';
import { code, link, message, mrkdwn } from './mrkdwn.ts';
import { maxCardRows, rowsOf } from './rows.ts';

/** Per-section limits. Slack accepts about 13,000 characters per message. */
const maxItems = { decisions: 5, problems: 3 } as const;
const maxLength = { decisions: 1500, problems: 4500, rows: 3500 } as const;

/** The card shown while an approved plan is applied. */
export function approvedCard(
  report: ShownReport,
  card: CardContext & { readonly approvedBy: readonly string[] },
): ChatMessage {
  const by = plain(card.approvedBy.join(', '), 200);
  const removal = removalOf(report);
  const what = `${removal === undefined ? 'Approved' : `${removal} approved`}${by === '' ? '' : ` by ${by}`}, ${removal === undefined ? 'applying' : 'in progress'}`;
  return closed(report, card, { glyph: '✅', title: what }, rowsOf(listedChanges(report)));
}

/** The card for a finished or stopped run, with its errors and each resource's result. */
export function endedCard(report: ShownReport, card: CardContext): ChatMessage {
  const rows = report.lines.flatMap((line) => resultRows(line, report));
  // One wide stack must not push another line's deletions off the card.
  const ordered = report.lines.some(isWide) ? rows.toSorted((a, b) => Number(b.destroys) - Number(a.destroys)) : rows;
  const shown = closed(
    report,
    card,
    outcomeOf(report),
    ordered.map(({ text }) => text),
  );
  return { ...shown, blocks: [...(shown.blocks ?? []), ...rollbackActions(report, card)] };
}

function rollbackActions(report: ShownReport, card: CardContext): ChatBlock[] {
  const offer = rollbackOffer(report);
  if (!offer || report.approvalRequest?.channels?.includes('slack') === false) return [];
  const { repository, environment, plan, run } = report;
  const value = JSON.stringify({
    repository: repository.id,
    environment,
    plan: plan.name,
    of: run,
  } satisfies RollbackTarget);
  const confirm = { ...offer, yes: offer.label, no: 'Cancel' };
  return [
    actions(
      `${card.id}:rollback`,
      button({ id: rollbackButtonId, label: offer.label, value, style: 'danger', confirm }),
    ),
  ];
}

/** Says that a commit of the default branch started no run. */
export function invalidPolicyCard(
  { owner, name }: Repository,
  commit: string,
  problem: Problem,
  card: CardContext,
): ChatMessage {
  const title = 'Not released, the policy is invalid';
  const source = `${mrkdwn(`${owner}/${name}`, 200)}, commit ${link(`${card.repositoryUrl}/commit/${commit}`, commit.slice(0, 7))}`;
  return {
    text: fallback(`${owner}/${name}: ${title}.`),
    blocks: [
      section(`❌ *${title}*\n${source}`, card.id),
      ...problemSections(everyProblem(problem).map((each) => problemText(each, anyReader))),
    ],
  };
}

/** Replaces the card of a run that has no report, because its own item is damaged. */
export const damagedRunCard = (id: string, problem: Problem, reader: Reader): ChatMessage => ({
  text: 'Stopped, the run is damaged.',
  blocks: [section('❌ *Stopped, the run is damaged*', id), ...problemSections([problemText(problem, reader)])],
});

/** Replaces a duplicate card that was posted when Slack's response was lost. */
export const duplicateCard = (id: string): ChatMessage => ({
  text: 'This message is no longer updated.',
  blocks: [
    section('This message is no longer updated. See the run’s other message in this channel, or its check run.', id),
  ],
});

function closed(
  given: ShownReport,
  card: CardContext,
  { glyph, title }: { readonly glyph: string; readonly title: string },
  rows: readonly string[],
): ChatMessage {
  const report = readIn('slack', given);
  const shown = rowsThatFit(rows, maxCardRows, maxLength.rows);
  const left = rows.length - shown.length;
  const more = left > 0 ? [`…and ${left} more. See ${link(card.checkUrl ?? '', 'the check run')}.`] : [];
  const decided = decisionTexts(report).map((text) => mrkdwn(text, 700));
  return {
    text: fallback(`${report.environment} of ${nameOf(report)}: ${title}.`),
    blocks: [
      section(`${glyph} *${mrkdwn(report.environment, 60)}: ${mrkdwn(title)}*\n${sourceLine(report, card)}`, card.id),
      ...problems(report),
      ...promotionTexts(report).map((text) => context(message(text, 500))),
      ...sections([...shown, ...more]),
      ...sections(rowsThatFit(decided, maxItems.decisions, maxLength.decisions)),
      context(footer(report, card)),
    ],
  };
}

/** One row per resource: the result, then the planned change. */
function resultRows(line: LineReport, report: ShownReport): { readonly text: string; readonly destroys: boolean }[] {
  const { glyph, word } = lineStyle(line, report);
  const status = word.replace(/ \(.*/, '');
  if (deletedResources(line) && lineChanges(line).length === 0)
    return [{ text: `${glyph} ${status}: ${code(line.notes?.['destroyed'] ?? '', 200)}`, destroys: true }];
  const earlier = (line.earlier ?? []).map((label) => `✅ already applied: ${code(label, 100)}`);
  const planned = line.status === 'unchanged' ? [] : changesAmong(report.lines, withGroupedChanges(line));
  // A write that a crashed worker finished leaves no change to list.
  if (
    line.status === 'applied' &&
    line.changes.length > 0 &&
    lineChanges(line).length + planned.length + earlier.length === 0
  )
    return [{ text: `${glyph} ${status}: line ${code(line.id, 60)}`, destroys: false }];
  const types = planned.map(({ type }) => isDestructive(type));
  return [
    ...earlier.map((text) => ({ text, destroys: false })),
    ...rowsOf(planned, `${glyph} ${status}:`).map((text, at) => ({ text, destroys: types[at] === true })),
  ];
}

/** The errors of the run and its lines, with hints. */
function problems(report: ReadReport): ChatBlock[] {
  const bad = failedLines(report);
  const own = report.problem
    ? everyProblem(report.problem).filter((problem) => !bad.some((line) => isProblemOf(line, problem)))
    : [];
  const opens = (line: string): string => slackPageLink(consolePage(report, report.run, line), '\n');
  const ofLines = bad.flatMap(({ id, problem }) =>
    problem ? [`${code(id, 60)} ${problemText(problem, { ...report.reader, line: id })}${opens(id)}`] : [],
  );
  const hints = [...expirySteps(report), ...(report.next ?? [])].map((step) => message(say(report.reader, step), 1000));
  return problemSections([
    ...own.map((problem) => problemText(problem, readerOfRunProblem(report, report.reader))),
    ...ofLines,
    ...hints,
  ]);
}

function problemSections(all: readonly string[]): ChatBlock[] {
  const shown = rowsThatFit(all, maxItems.problems, maxLength.problems);
  const more = all.length > shown.length ? [`…and ${all.length - shown.length} more. See the check run.`] : [];
  return sections([...shown, ...more]);
}

const problemText = (problem: Problem, reader: Reader): string =>
  `${code(problem.code)} ${message(problem.message, 300)}\n*Next:* ${message(hintOf(problem, reader), 1000)}`;
