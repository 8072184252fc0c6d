/** A run's view as plain text with code in backticks, for notifications and the console. */

import { hintOf } from '../../advice/problem.ts';
import { plain } from '../text/escape.ts';
import { formatUtc, sentence } from '../text/labels.ts';
import { verdictText } from '../text/ruling-text.ts';
import { type ReadReport } from '../text/shown-report.ts';
import { howToDecide } from './decide.ts';
import type { Rows } from './fit.ts';
import { viewOf } from './run-view.ts';
import { itemText, layOut, type Markup, type ProblemItem } from './section.ts';

const maxMessageLength = 2000;

export const plainText: Markup = {
  name: (text) => plain(text),
  message: (text) => plain(text, maxMessageLength),
  prose: (text) => plain(text),
  time: formatUtc,
};

/** One row for each item. The lines have none, because their changes need a layout. */
export const plainRows = (report: ReadReport): Rows[] =>
  viewOf(report, plainText).map((section) => ({
    section,
    rows: layOut<readonly string[]>(section, {
      list: ({ items }) => items.map((item) => itemText(item, report.reader, plainText)),
      manual: ({ items }) =>
        items.map((item) => itemText({ ...item, text: sentence(item.text) }, report.reader, plainText)),
      problems: ({ items }) => items.map(problemRow),
      ruling: ({ items }) => items.map((row) => plain(verdictText(row))),
      previews: ({ items }) => items.map(({ url }) => `Preview: ${plain(url)}`),
      request: ({ items, decisions }) =>
        [
          items
            .filter(({ name }) => name !== 'Digest')
            .map(({ name, text }) => `${name}: ${text}.`)
            .join(' '),
          howToDecide(decisions, report.reader),
        ].filter(Boolean),
      lines: () => [],
    }),
  }));

const problemRow = ({ problem, of, reader }: ProblemItem): string =>
  plainText.message(
    `${of ? `${of.line}: ` : ''}${problem ? `${sentence(problem.message)} ${hintOf(problem, reader)}` : of?.status}`,
  );
