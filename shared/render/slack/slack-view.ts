/** Lays out a run's view as Slack blocks. */

import type { Reader } from '../../advice/reader.ts';
import { hintOf } from '../../advice/sentences.ts';
import type { Problem } from '../../errors/error.ts';
import type { RunReport } from '../../model/run/report.ts';
import { offersChannel, shortDigest } from '../text/approval/approval-text.ts';
import { verdictText } from '../text/approval/ruling-text.ts';
import { consolePage } from '../text/console-page.ts';
import { plain } from '../text/escape.ts';
import type { ReadReport, ShownReport } from '../text/shown-report.ts';
import { listsChanges, maxChanges } from '../view/brief-view.ts';
import { howToDecide } from '../view/decide.ts';
import { itemText, layOut, type Markup, type ProblemItem, type Section } from '../view/section.ts';
import { countFrom, leftOutText, type Rows, shortenView } from '../view/shorten.ts';
import { slackPageLink } from './console-links.ts';
import { clipEscaped, code, link, message, mrkdwn, slackDate } from './mrkdwn.ts';

export const slack: Markup = {
  name: (text) => code(text, 100),
  message: (text) => message(text, 1000),
  prose: (text) => mrkdwn(text, 700),
  link: (name, url) => link(url, plain(name, 200)),
  time: (at) => slackDate(Date.parse(at)),
};

/** Slack accepts about 13,000 characters in a message. The rest is for headings, the header and the footer. */
const room = 9000;
const maxItems = 5;
const maxRowLength = 2900;
const maxInstructionLength = 600;

/**
 * Every important section and what fits of the normal ones, each as its rows, and the counts of what is left out.
 * @param rest says where the rest is.
 * @param changes the rows of a section of lines.
 */
export function viewRows(
  report: ReadReport,
  view: readonly Section[],
  rest: string,
  changes: readonly string[] = [],
): { shown: Rows[]; omitted: string[] } {
  const all = view.map((section): Rows => ({ section, rows: rowsOf(section, report, changes) }));
  const important = all.filter(({ section }) => section.importance === 'important');
  const isCrowded = important.reduce((sum, { rows }) => sum + (rows[0]?.length ?? 0) + 3, 0) > room;
  // Each important section must get a row.
  const longest = Math.min(maxRowLength, isCrowded ? Math.floor(room / important.length) - 3 : room);
  const clipped = all.map(({ section, rows }) => ({ section, rows: rows.map((row) => clipEscaped(row, longest)) }));
  const fitting = shortenView(clipped, {
    total: room,
    cost: (row) => row.length + 3,
    most: (section) => (listsChanges(section) || section.name === 'losses' ? maxChanges : maxItems),
  });
  const omitted: string[] = [];
  const shown = fitting.map(({ section, rows }, at): Rows => {
    const total = all[at]?.rows.length ?? 0;
    const left = section.kind === 'list' ? countFrom(section, rows.length) : total - rows.length;
    if (rows.length === 0 && left > 0) omitted.push(leftOutText(section, left));
    if (rows.length === 0) return { section, rows };
    const { title, glyph, kind } = section;
    const mark = title === undefined ? (glyph ? `${glyph} ` : '') : kind === 'request' ? '' : '• ';
    const heading = title === undefined || kind === 'request' ? [] : [`${glyph ? `${glyph} ` : ''}*${title}*`];
    const more = left > 0 ? [`…and ${left} more. ${rest}`] : [];
    return { section, rows: [...heading, ...rows.map((row) => `${mark}${row}`), ...more] };
  });
  return { shown, omitted };
}

function rowsOf(section: Section, report: ReadReport, changes: readonly string[]): readonly string[] {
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
    // The card's buttons decide, if it has them.
    request: ({ items, decisions }) => [
      ...(offersChannel(report, 'slack') || decisions.length === 0
        ? []
        : [slack.message(howToDecide(decisions, reader))]),
      ...items.map(({ name, text }) => `${name}: ${text}`),
    ],
    lines: () => changes,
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
