/** Lays out a run's view as GitHub Markdown. */

import type { Reader } from '../../advice/reader.ts';
import { hintOf } from '../../advice/sentences.ts';
import type { Problem } from '../../errors/error.ts';
import type { PreviewAddress } from '../../model/run/report.ts';
import { isLinkable } from '../../plan/preview-address.ts';
import { blockingFreeze, needsNobody } from '../text/approval/approval-text.ts';
import { onlyDifference } from '../text/approval/review-text.ts';
import { effectText, type VerdictRow } from '../text/approval/ruling-text.ts';
import { consolePage, linked, pageLink, requestPage } from '../text/console-page.ts';
import { code, message, preformatted, prose } from '../text/escape.ts';
import { formatUtc, sentence } from '../text/labels.ts';
import type { Block } from '../text/shorten.ts';
import type { ReadReport } from '../text/shown-report.ts';
import { listsChanges } from '../view/brief-view.ts';
import { howToDecide } from '../view/decide.ts';
import { viewOf } from '../view/run-view.ts';
import {
  type Importance,
  itemText,
  layOut,
  type Markup,
  type ProblemItem,
  type Section,
  type SectionName,
  type SectionOf,
} from '../view/section.ts';
import { leftOutText } from '../view/shorten.ts';
import { linesTable } from './lines-table.ts';

/** Advice can hold three commands with their flags. */
const maxMessageLength = 2000;

export const markdown: Markup = {
  name: (text) => code(text),
  message: (text) => message(text, maxMessageLength),
  prose: (text) => prose(text),
  link: (name, url) => linked(code(name), { url, label: name }),
  time: formatUtc,
};

export interface SectionBlock extends Block {
  readonly name: SectionName;
}

/** The blocks of the highest rank are the first to lose items. The table of lines can be long, so it gives way to the other important ones. */
const ranks: Readonly<Record<Importance, number>> = { important: 1, normal: 3, detail: 4 };
const ownRanks: { readonly [Name in SectionName]?: number } = {
  request: 0,
  previews: 0,
  losses: 0,
  lines: 2,
  unmanaged: 6,
};

/** One long section must leave room for the others. */
const shareOf = ({ kind }: Section): number =>
  kind === 'lines' || kind === 'request' ? 1 : kind === 'problems' || kind === 'manual' ? 1 / 2 : 1 / 5;

export function markdownBlocks(
  report: ReadReport,
  view: readonly Section[] = viewOf(report, markdown),
): SectionBlock[] {
  const { reader } = report;
  return view.map((section) => {
    const bullets = (rows: readonly string[]): Frame => ({
      head: heading(section),
      items: rows.map((row) => `- ${row}`),
    });
    const frame = layOut<Frame>(section, {
      list: (list) => {
        const rows = list.items.map((item) => `${itemText(item, reader, markdown)}${pageLink(item.page, ' ')}`);
        if (list.name === 'unmanaged')
          return {
            ...bullets(rows),
            head: `\n<details>\n<summary>${list.title}</summary>\n\n`,
            tail: '\n\n</details>',
          };
        if (list.title !== undefined) return bullets(rows);
        // A change starts with its emoji, and ends with a hard line break.
        if (listsChanges(list)) return { head: '\n', items: rows.map((row) => `${row}  `) };
        // Without a heading, bullets would join the list above.
        return { head: '', items: rows.map((row) => `\n${list.glyph ? `${list.glyph} ` : ''}${row}`) };
      },
      problems: ({ items }) => bullets(items.map((item) => problemRow(item, report))),
      manual: ({ items, glyph }) => ({
        head: '',
        items: items.map(
          (item) =>
            `\n${glyph} **${item.text}**\n\n${preformatted(item.instructions)}\n\n${itemText({ ...item, text: '' }, reader, markdown)}`,
        ),
      }),
      ruling: ({ items }) => bullets(items.map(verdictRow)),
      previews: ({ items }) => previewsFrame(items),
      request: (request) => requestFrame(request, report),
      lines: () => linesTable(onlyDifference(report)),
    });
    return {
      tail: '',
      left: (_n, weight) => leftOutText(section, weight),
      weights: section.kind === 'list' ? section.items.map(({ count = 1 }) => count) : [],
      ...frame,
      name: section.name,
      rank: ownRanks[section.name] ?? ranks[section.importance],
      share: shareOf(section),
    };
  });
}

type Frame = Pick<Block, 'head' | 'items'> & Partial<Pick<Block, 'tail' | 'left'>>;

const heading = ({ glyph, title }: Section): string =>
  title === undefined ? '\n' : `\n${glyph ? `${glyph} ` : ''}**${title}**\n\n`;

function requestFrame(section: SectionOf<'request'>, report: ReadReport): Frame {
  const decide = howToDecide(section.decisions, report.reader);
  const ifStale = blockingFreeze(report) || needsNobody(report) ? 'plans again' : 'stops and requests a new approval';
  const promise = report.review
    ? ''
    : ` If the plan becomes out of date, the run ${ifStale}. Resources outside the plan are not checked.`;
  const rows = [
    pageLink(requestPage(report)),
    decide && markdown.message(decide),
    ...section.items.map(({ name, text }) => `${name}: ${text}`),
  ];
  return { head: `\n**${section.title}.**${promise}\n\n`, items: rows.filter(Boolean).map((row) => `- ${row}`) };
}

function problemRow({ problem, of, reader }: ProblemItem, report: ReadReport): string {
  const text = problem && problemText(problem, reader);
  if (!of) return text ?? '';
  return `${code(of.line)} ${of.status}${text ? `: ${text}` : '.'}${pageLink(consolePage(report, report.run, of.line), ' ')}`;
}

/** Formats a problem with its next step. */
export function problemText(problem: Problem, reader: Reader): string {
  const { file, line, column } = problem.at ?? {};
  const at = file === undefined ? '' : ` at ${code(`${file}:${line}:${column}`)}`;
  return `**${problem.code}**${at}: ${message(sentence(problem.message))} **Next:** ${markdown.message(hintOf(problem, reader))}`;
}

const verdictGlyphs = { allow: '✅', review: '👀', deny: '⛔' } as const;

function verdictRow(row: VerdictRow): string {
  const what = [row.line && code(row.line), effectText(row, code)].filter(Boolean).join(' ');
  return `${verdictGlyphs[row.verdict]} ${what || 'The plan'}: ${message(row.reason)}`;
}

/** Several addresses are listed with their lines. */
function previewsFrame(previews: readonly PreviewAddress[]): Frame {
  const links = previews.filter(({ url }) => isLinkable(url));
  const link = ({ url, commitUrl }: PreviewAddress): string =>
    `<${url}>${isLinkable(commitUrl) ? ` ([this commit](${commitUrl}))` : ''}`;
  return links.length === 1
    ? { head: '\n', items: links.map((preview) => `**Preview:** ${link(preview)}`) }
    : { head: '\n**Previews**\n', items: links.map((preview) => `- ${code(preview.line)}: ${link(preview)}`) };
}
