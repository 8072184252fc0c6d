/** A run's view as plain text with code in backticks, for notifications and the console. */

import type { Reader } from '../../advice/reader.ts';
import { hintSentences, type Sentence, sentencesOf } from '../../advice/sentences.ts';
import { verdictText } from '../text/approval/ruling-text.ts';
import { plain } from '../text/escape.ts';
import { formatUtc, sentence } from '../text/labels.ts';
import { nameText } from '../text/schema-text.ts';
import type { ReadReport } from '../text/shown-report.ts';
import { howToDecide } from './decide.ts';
import { viewOf } from './run-view.ts';
import { type Item, layOut, type Markup, type ProblemItem, type Section } from './section.ts';
import type { Rows } from './shorten.ts';

const maxMessageLength = 2000;

export const plainText: Markup = {
  name: (text) => plain(text),
  message: (text) => plain(text, maxMessageLength),
  prose: (text) => plain(text),
  link: (name) => nameText(name),
  time: formatUtc,
};

/** An item as its own text, and then the sentences of its advice. */
export type Parts = readonly string[];

/** The lines have no items, because their changes need a layout. */
export const plainItems = (report: ReadReport): { readonly section: Section; readonly items: readonly Parts[] }[] =>
  viewOf(report, plainText).map((section) => ({
    section,
    items: layOut<readonly Parts[]>(section, {
      list: ({ items }) => items.map((item) => itemParts(item, report.reader)),
      manual: ({ items }) => items.map((item) => itemParts({ ...item, text: sentence(item.text) }, report.reader)),
      problems: ({ items }) => items.map(problemParts),
      ruling: ({ items }) => items.map((row) => [plain(verdictText(row))]),
      previews: ({ items }) => items.map(({ url }) => [`Preview: ${plain(url)}`]),
      request: ({ items, decisions }) =>
        [
          items
            .filter(({ name }) => name !== 'Digest')
            .map(({ name, text }) => `${name}: ${text}.`)
            .join(' '),
          howToDecide(decisions, report.reader),
        ].flatMap((text) => (text === '' ? [] : [[text]])),
      lines: () => [],
    }),
  }));

/** One row for each item. */
export const plainRows = (report: ReadReport): Rows[] =>
  plainItems(report).map(({ section, items }) => ({
    section,
    rows: items.map((parts) => parts.filter(Boolean).join(' ')),
  }));

const textsOf = (sentences: readonly Sentence[]): string[] => sentences.map(({ text }) => plainText.message(text));

const itemParts = ({ text, advice = [], line }: Item, reader: Reader): Parts => [
  text,
  ...textsOf(sentencesOf(advice, { ...reader, line })),
];

const problemParts = ({ problem, of, reader }: ProblemItem): Parts => [
  plainText.message(`${of ? `${of.line}: ` : ''}${problem ? sentence(problem.message) : of?.status}`),
  ...textsOf(problem ? hintSentences(problem, reader) : []),
];
