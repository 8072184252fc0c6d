import type { Reader } from '../../advice/reader.ts';
import { hintOf, hintSentences, type Sentence } from '../../advice/sentences.ts';
import type { Problem } from '../../errors/error.ts';
import { plain } from '../text/escape.ts';
import { sentence } from '../text/labels.ts';
import { wrap } from '../text/wrap.ts';

/** Formats a problem on one line: position, code, message and hint. */
export const problemText = (problem: Problem, reader: Reader): string =>
  `${whatHappened(problem)} ${plain(hintOf(problem, reader), maxHintLength)}`;

function whatHappened({ code, message, at }: Problem): string {
  const place = at ? `${plain(at.file)}:${at.line}:${at.column}: ` : '';
  return `${place}${code}: ${plain(sentence(message))}`;
}

const maxHintLength = 2000;

/**
 * Wraps a problem to `width` columns. If it has several commands, each gets its own row so that it can be copied.
 * @param indent prefix for continuation rows.
 */
export function problemRows(problem: Problem, reader: Reader, indent: string, width: number, start = indent): string[] {
  const sentences = hintSentences(problem, reader);
  if (sentences.filter(({ split }) => split).length < 2)
    return wrap(problemText(problem, reader), indent, width, start);
  return [...wrap(whatHappened(problem), indent, width, start), ...sentenceRows(sentences, indent, width)];
}

/** Puts each sentence's closing command on a row of its own. */
export const sentenceRows = (sentences: readonly Sentence[], indent: string, width: number): string[] =>
  sentences.flatMap(({ text, split }) => [
    ...wrap(plain(split?.lead ?? text), `${indent}  `, width, indent),
    ...(split ? [`${indent}  ${plain(split.command)}`] : []),
  ]);
