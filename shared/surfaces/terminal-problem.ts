import { codes } from '../errors/codes.ts';
import type { Problem } from '../errors/error.ts';
import { plain } from './escape.ts';
import { sentence } from './words.ts';
import { wrap } from './wrap.ts';

/** Formats a problem on one line: position, code, message and hint. */
export const problemText = (problem: Problem): string => `${whatHappened(problem)} ${wayOn(problem)}`;

function whatHappened({ code, message, at }: Problem): string {
  const place = at ? `${plain(at.file)}:${at.line}:${at.column}: ` : '';
  return `${place}${code}: ${plain(sentence(message))}`;
}

const wayOn = ({ code, hint }: Problem): string => plain(hint ?? codes[code].hint);

/**
 * Wraps a problem to `width` columns. If the hint has several options, each command gets its own row so that it can be copied.
 * @param indent prefix for continuation rows.
 */
export function problemRows(problem: Problem, hang: string, width: number, start = hang): string[] {
  const hint = wayOn(problem);
  const ways = hint.split(/(?<=`\.) /);
  if (ways.length < 2) return wrap(problemText(problem), hang, width, start);
  return [...wrap(whatHappened(problem), hang, width, start), ...ways.flatMap((way) => wayRows(way, hang, width))];
}

/** Puts an option's trailing command on its own row. */
function wayRows(way: string, hang: string, width: number): string[] {
  const [words, typed] = /^([^`]*)`(lockkeeper [^`]+)`\.?$/.exec(way)?.slice(1) ?? [];
  if (typed === undefined) return wrap(way, `${hang}  `, width, hang);
  return [...(words ? wrap(words.trim(), `${hang}  `, width, hang) : []), `${hang}  ${typed}`];
}
