/** The end of a command's output, for a reader who looks for its error. */
import { stripVTControlCharacters } from 'node:util';
import { replaceInvisible, unicodeEscape } from '../text/invisible.ts';
import { maskUrlPasswords } from './url-passwords.ts';

/** Node.js prints some forty lines of stack and properties after a database error's message. */
const maxRows = 60;
const maxCharacters = 5000;
const maxRowLength = 600;
/** Not zero, because a spinner can overwrite the error itself. */
const maxOverwritten = 5;
const maxStackRows = 10;
/** A call in a stack trace of Node.js, Java or Ruby, which print the error first. */
const stackRow = /^\s+at \S|\.rb:\d+:in /;

// biome-ignore lint/suspicious/noControlCharactersInRegex: these move the cursor back, or erase its line.
const redraw = /\u0008|\u001b\[(?:\d*[ADFG]|[12]K)/g;
const progressMark = /[\u2580-\u259f\u25d0-\u25d3\u2800-\u28ff]|\d ?%(?![\w%])|^\W?[-\\|/]\W? .*(?:\.\.\.|…)/;

interface Row {
  readonly text: string;
  readonly isOverwritten: boolean;
  /** Equal for the frames of one spinner or progress bar. Absent for other rows. */
  readonly frame: string | undefined;
}

/** Returns printable rows. `mask` gets the whole text without its colours, which could split a secret, before anything is left out. */
export function outputEnd(output: string, mask: (text: string) => string = (text) => text): string[] {
  const masked = maskUrlPasswords(mask(stripVTControlCharacters(output.replace(redraw, '\r'))));
  const rows = withShortStacks(withoutRepeats(masked.split('\n').flatMap(rowsOf)))
    .slice(-maxRows)
    .map(printableRow);
  while (rows.join('\n').length > maxCharacters) rows.shift();
  return rows;
}

function rowsOf(line: string): Row[] {
  const parts = line.trimEnd().split('\r');
  return parts.flatMap((text, at) => {
    if (text.trim() === '') return [];
    const isFrame = parts.length > 1 || progressMark.test(text);
    return [{ text, isOverwritten: at < parts.length - 1, frame: isFrame ? text.replace(/\P{L}/gu, '') : undefined }];
  });
}

/** Keeps the last frame of each animation, and one of several equal rows in succession. */
function withoutRepeats(rows: readonly Row[]): string[] {
  const lastOfFrame = new Map(rows.map((row) => [row.frame, row]));
  const distinct = rows.filter((row) => row.frame === undefined || lastOfFrame.get(row.frame) === row);
  const dropped = new Set(distinct.filter(({ isOverwritten }) => isOverwritten).slice(0, -maxOverwritten));
  return distinct
    .filter((row) => !dropped.has(row))
    .map(({ text }) => text)
    .filter((text, at, all) => text !== all[at - 1]);
}

function withShortStacks(rows: readonly string[]): string[] {
  let depth = 0;
  return rows.flatMap((row) => {
    depth = stackRow.test(row) ? depth + 1 : 0;
    if (depth <= maxStackRows) return row;
    return depth === maxStackRows + 1 ? '    …' : [];
  });
}

function printableRow(text: string): string {
  const row = replaceInvisible(text, (found) => (found === '\t' ? found : unicodeEscape(found)));
  const half = maxRowLength / 2;
  return row.length <= maxRowLength ? row : `${row.slice(0, half)} … ${row.slice(-half)}`.toWellFormed();
}

/** For a terminal or a job's log. */
export const outputText = ({ line, rows }: { line: string; rows: readonly string[] }, where = ''): string =>
  `\nEnd of the output of line ${line}${where}:\n${rows.map((row) => `  | ${row}\n`).join('')}`;
