/** Detects damage from copy and paste or from merge conflicts. The parser misreports it, often on another line. */
import { codePointName } from '../text/invisible.ts';

interface Mistake {
  readonly pattern: RegExp;
  readonly message: (found: string) => string;
}

const invisible = String.raw`(?! )[\p{Zs}\p{Cf}]`;
const invisibleMessage = (found: string): string =>
  /\p{Zs}/u.test(found)
    ? `this is a non-breaking or other special space (${codePointName(found)}): replace it with a plain space`
    : `this is an invisible character (${codePointName(found)}): remove it`;

/** These are errors anywhere in the file. */
const foreignLines: readonly Mistake[] = [
  { pattern: /^(?:<{7}|>{7})(?= |$)/m, message: () => 'this is a git merge conflict marker: resolve the conflict' },
  {
    pattern: /^(?:```|~~~)/m,
    message: () => 'this is a Markdown code fence: remove the opening and closing fence lines',
  },
  {
    pattern: /^(?:diff --git |@@ -\d|\+ ?version:)/m,
    message: () => 'this is a diff: copy the file itself, without the `+` and `-` column',
  },
  { pattern: /^\{\\rtf/, message: () => 'the file is rich text (RTF): save it as plain text' },
  { pattern: /^\s*<(?:!doctype|html)/i, message: () => 'the file is an HTML page: download the raw file instead' },
];

/** Valid inside a quoted or block text, so only blamed next to a syntax error. */
const inLine: readonly Mistake[] = [
  { pattern: /(?<=^ *)\t(?=\s*[^\s#])/, message: () => 'the indentation contains a tab: indent with spaces' },
  { pattern: new RegExp(`(?<=^[ -]*(?:[\\w.-]+:)?)${invisible}`, 'u'), message: invisibleMessage },
  { pattern: /(?<=^[ -]*[\w.-]+)：/, message: () => 'this is a full-width colon: write `:` and a space' },
  { pattern: /(?<=^ *)[–—•−](?= )/, message: () => 'this is a typographic dash or bullet: start a list item with `-`' },
  { pattern: /(?<=^[ -]*[\w.-]+: +)[“”‘’„]/, message: () => 'this is a curly quote: use straight quotes' },
  { pattern: /(?<=^ *(?:export )?\w+)=/, message: () => 'this is `.env` syntax: write `NAME: value`' },
  {
    pattern: /(?<=^ *\w+):(?=[^\s/:][^:]*$)/,
    message: () => 'a space is missing after this colon: write `key: value`',
  },
  {
    pattern: /\$\{(?<=^[^#]*[:-] [[{](?:[^"']|"[^"]*"|'[^']*')*)/,
    message: () => 'a value with `${…}` inside `{ }` or `[ ]` needs quotes: put it in quotes',
  },
];

/** Bounds the work of the patterns on one line. */
const longestLine = 500;

/** Returns the likely cause of the syntax error at `errorAt`, if it is a known mistake. */
export function pasteMistake(text: string, errorAt: number): [message: string, offset: number] | undefined {
  const start = errorAt === 0 ? 0 : text.lastIndexOf('\n', errorAt - 1) + 1;
  const [line = '', next = ''] = text.slice(start).split('\n', 2);
  return (
    firstIn(foreignLines, text, 0) ??
    firstIn(inLine, line.slice(0, longestLine), start) ??
    firstIn(inLine, next.slice(0, longestLine), start + line.length + 1)
  );
}

function firstIn(mistakes: readonly Mistake[], text: string, offset: number): [string, number] | undefined {
  for (const { pattern, message } of mistakes) {
    const found = pattern.exec(text);
    if (found) return [message(found[0]), offset + found.index];
  }
  return undefined;
}

const atStart = new RegExp(`^${invisible}`, 'u');
const atEdge = new RegExp(`^${invisible}|(?![\\u{E007F}])${invisible}$|(?<=^\\w{1,100}:)${invisible}`, 'u');

/** Indentation with special spaces parses, as part of the key. */
export function pastedKeyMistake(key: string): string | undefined {
  const found = atStart.exec(key);
  return found ? invisibleMessage(found[0]) : undefined;
}

/** Warns about curly quotes or invisible characters around an unquoted value. */
export function pastedValueWarning(value: string): string | undefined {
  if (/^[“”‘’„].*[“”‘’]$/s.test(value)) return 'the curly quotes become part of this value: use straight quotes';
  const found = atEdge.exec(value);
  return found
    ? `this value includes an invisible character or special space (${codePointName(found[0])}): remove it, or quote the value to keep it`
    : undefined;
}
