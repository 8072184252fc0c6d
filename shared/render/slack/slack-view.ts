/** Lays out a run's view as Slack blocks. */

import type { Reader } from '../../advice/reader.ts';
import { hintOf } from '../../advice/sentences.ts';
import type { Problem } from '../../errors/error.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { ChatBlock } from '../../ports/chat.ts';
import { offersChannel, shortDigest } from '../text/approval/approval-text.ts';
import { verdictText } from '../text/approval/ruling-text.ts';
import { consolePage } from '../text/console-page.ts';
import type { ReadReport, ShownReport } from '../text/shown-report.ts';
import { howToDecide } from '../view/decide.ts';
import { viewOf } from '../view/run-view.ts';
import { itemText, layOut, type Markup, type ProblemItem, type Section } from '../view/section.ts';
import { countFrom, leftOutText, type Rows, shortenView } from '../view/shorten.ts';
import { context, sections } from './block-kit.ts';
import { slackPageLink } from './console-links.ts';
import { clipEscaped, code, link, message, mrkdwn, slackDate } from './mrkdwn.ts';

const slack: Markup = {
  name: (text) => code(text, 100),
  message: (text) => message(text, 1000),
  prose: (text) => mrkdwn(text, 700),
  time: (at) => slackDate(Date.parse(at)),
};

/** Slack accepts about 13,000 characters in a message. The rest is for headings, the header and the footer. */
const room = 9000;
const [maxItems, maxChanges] = [5, 10];
const maxRowLength = 2900;
const maxInstructionLength = 600;

/** The rows of the changes, and how many resources each stands for. */
interface ChangeRows {
  readonly rows: readonly string[];
  readonly counts?: readonly number[];
}

/** Every important section, what fits of the normal ones, and a line on what is left out. */
export function viewBlocks(report: ReadReport, changes: ChangeRows, { checkUrl }: CardContext): ChatBlock[] {
  const all = viewOf(report, slack)
    // A complete list of the changes says the same.
    .filter(({ name }) => changes.rows.length > maxChanges || (name !== 'deletes' && name !== 'replaces'))
    .toSorted((a, b) => Number(a.name === 'request') - Number(b.name === 'request'))
    .map((section): Rows => ({ section, rows: rowsOf(section, report, changes) }));
  const important = all.filter(({ section }) => section.importance === 'important');
  const isCrowded = important.reduce((sum, { rows }) => sum + (rows[0]?.length ?? 0) + 3, 0) > room;
  // Each important section must get a row.
  const longest = Math.min(maxRowLength, isCrowded ? Math.floor(room / important.length) - 3 : room);
  const clipped = all.map(({ section, rows }) => ({ section, rows: rows.map((row) => clipEscaped(row, longest)) }));
  const shown = shortenView(clipped, {
    total: room,
    cost: (row) => row.length + 3,
    most: ({ kind }) => (kind === 'lines' ? maxChanges : maxItems),
  });
  const rest = `See ${link(checkUrl ?? '', 'the check run')}.`;
  const omitted: string[] = [];
  const blocks = shown.flatMap(({ section, rows }, at) => {
    const total = all[at]?.rows.length ?? 0;
    const left =
      rows.length === total
        ? 0
        : section.kind === 'lines'
          ? changesFrom(changes, rows.length)
          : countFrom(section, rows.length);
    if (rows.length === 0 && left > 0) omitted.push(leftOutText(section, left));
    if (rows.length === 0) return [];
    const { title, glyph, kind } = section;
    const mark = title === undefined ? (glyph ? `${glyph} ` : '') : kind === 'request' ? '' : '• ';
    return sections([
      ...(title === undefined || kind === 'request' ? [] : [`${glyph ? `${glyph} ` : ''}*${title}*`]),
      ...rows.map((row) => `${mark}${row}`),
      ...(left > 0 ? [`…and ${left} more. ${rest}`] : []),
    ]);
  });
  return [...blocks, ...(omitted.length > 0 ? [context(`Not shown here: ${omitted.join(', ')}. ${rest}`)] : [])];
}

const changesFrom = ({ rows, counts = [] }: ChangeRows, first: number): number =>
  rows.slice(first).reduce((sum, _, at) => sum + (counts[first + at] ?? 1), 0);

function rowsOf(section: Section, report: ReadReport, changes: ChangeRows): readonly string[] {
  const { reader } = report;
  return layOut<readonly string[]>(section, {
    list: ({ items }) => items.map((item) => `${itemText(item, reader, slack)}${slackPageLink(item.page, ' ')}`),
    problems: ({ items }) => items.map((item) => problemRow(item, report)),
    manual: ({ items }) =>
      items.map((item) =>
        [
          `*${item.text}*`,
          code(item.instructions.join(' '), maxInstructionLength),
          itemText({ ...item, text: '' }, reader, slack),
        ]
          .filter(Boolean)
          .join('\n'),
      ),
    ruling: ({ items }) => items.map((row) => message(verdictText(row), 400)),
    previews: ({ items }) => items.map(({ url }) => `Preview: ${link(url, url)}`),
    // The card's buttons decide, if it has them. Its footer names the plan.
    request: ({ items, decisions }) => [
      ...items
        .filter(({ name }) => name !== 'Plan' && name !== 'Digest')
        .map(({ name, text }) => `*${name}:* ${text}.`),
      ...(offersChannel(report, 'slack') || decisions.length === 0
        ? []
        : [slack.message(howToDecide(decisions, reader))]),
    ],
    lines: () => changes.rows,
  });
}

function problemRow({ problem, of, reader }: ProblemItem, report: ReadReport): string {
  const text = problem ? problemText(problem, reader) : (of?.status ?? '');
  return of ? `${code(of.line, 60)} ${text}${slackPageLink(consolePage(report, report.run, of.line), '\n')}` : text;
}

export const problemText = (problem: Problem, reader: Reader): string =>
  `${code(problem.code)} ${message(problem.message, 400)}\n*Next:* ${slack.message(hintOf(problem, reader))}`;

/** Card data that is not in the report. */
export interface CardContext {
  /** The block id used to find the message again. */
  readonly id: string;
  /** GitHub login of the user who started the run. */
  readonly asker?: string;
  readonly checkUrl?: string;
  /** Base URL for commit and pull request links. */
  readonly repositoryUrl?: string;
}

export const nameOf = ({ repository, plan }: RunReport): string =>
  `${repository.owner}/${repository.name}${plan.name === 'main' ? '' : `, plan ${plan.name}`}`;

/** The repository, pull request, commit and requester, with links. */
export function sourceLine(report: RunReport, { asker, repositoryUrl }: CardContext): string {
  const { pullRequest, commit } = report;
  const at = (path: string, text: string) =>
    repositoryUrl === undefined ? text : link(`${repositoryUrl}/${path}`, text);
  const pull = pullRequest === undefined ? '' : `, ${at(`pull/${pullRequest}`, `pull request #${pullRequest}`)}`;
  const of = repositoryUrl === undefined ? code(commit.slice(0, 7)) : at(`commit/${commit}`, commit.slice(0, 7));
  return `${mrkdwn(nameOf(report), 200)}${pull}, commit ${of}${asker === undefined ? '' : `, requested by ${mrkdwn(asker, 60)}`}`;
}

/** Shows the short digest and run id, which all commands accept. */
export function footer(report: ShownReport, { checkUrl }: CardContext): string {
  const plan = report.approvalRequest ? `Plan ${code(shortDigest(report.approvalRequest.digest))} · ` : '';
  return `${plan}run ${code(report.run.slice(0, 12))}${checkUrl === undefined ? '' : ` · ${link(checkUrl, 'check run')}`}${slackPageLink(consolePage(report, report.run), ' · ')}`;
}

/** The notification text. Slack parses mrkdwn there too, so it is escaped. */
export const fallback = (text: string): string => mrkdwn(text, 600);
