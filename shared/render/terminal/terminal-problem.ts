import { codes } from '../../errors/codes.ts';
import type { Problem } from '../../errors/error.ts';
import { plain } from '../text/escape.ts';
import { sentence } from '../text/labels.ts';
import { wrap } from '../text/wrap.ts';

/** Formats a problem on one line: position, code, message and hint. */
export const problemText = (problem: Problem): string => `${whatHappened(problem)} ${hintOf(problem)}`;

function whatHappened({ code, message, at }: Problem): string {
  const place = at ? `${plain(at.file)}:${at.line}:${at.column}: ` : '';
  return `${place}${code}: ${plain(sentence(message))}`;
}

const hintOf = ({ code, hint }: Problem): string => plain(hint ?? codes[code].hint);

/**
 * Wraps a problem to `width` columns. If the hint has several options, each command gets its own row so that it can be copied.
 * @param indent prefix for continuation rows.
 */
export function problemRows(problem: Problem, indent: string, width: number, start = indent): string[] {
  const hint = hintOf(problem);
  const options = hint.split(/(?<=`\.) /);
  if (options.length < 2) return wrap(problemText(problem), indent, width, start);
  return [
    ...wrap(whatHappened(problem), indent, width, start),
    ...options.flatMap((option) => optionRows(option, indent, width)),
  ];
}

/** Puts an option's trailing command on its own row. */
function optionRows(option: string, indent: string, width: number): string[] {
  const [words, typed] = /^([^`]*)`(lockkeeper [^`]+)`\.?$/.exec(option)?.slice(1) ?? [];
  if (typed === undefined) return wrap(option, `${indent}  `, width, indent);
  return [...(words ? wrap(words.trim(), `${indent}  `, width, indent) : []), `${indent}  ${typed}`];
}
