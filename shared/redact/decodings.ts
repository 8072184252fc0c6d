/** Decodes text before it is searched for secrets. This catches cases that a fixed list of encodings misses, such as partial escaping and line wrapping. */
import { type DecodedView, decodeView, identityView } from './decoded-view.ts';

/** `trigger` starts every escape sequence; `unfinished` matches a truncated sequence at the end of the text. */
interface EscapeScheme {
  readonly trigger: string;
  readonly pattern: RegExp;
  readonly unfinished: RegExp;
  read(match: RegExpExecArray): string | undefined;
}

const named: Readonly<Record<string, string>> = {
  ...{
    amp: '&',
    lt: '<',
    gt: '>',
    quot: '"',
    apos: "'",
    nbsp: '\u00a0',
    sol: '/',
    bsol: '\\',
    num: '#',
    percnt: '%',
    dollar: '$',
    excl: '!',
  },
  ...{
    ast: '*',
    plus: '+',
    comma: ',',
    period: '.',
    colon: ':',
    semi: ';',
    equals: '=',
    quest: '?',
    commat: '@',
    Hat: '^',
    lowbar: '_',
  },
  ...{
    grave: '`',
    lpar: '(',
    rpar: ')',
    lsqb: '[',
    lbrack: '[',
    rsqb: ']',
    rbrack: ']',
    lcub: '{',
    lbrace: '{',
    rcub: '}',
    rbrace: '}',
  },
  ...{ verbar: '|', vert: '|', tilde: '~', hyphen: '-', dash: '-', Tab: '\t', NewLine: '\n' },
};

const entities: EscapeScheme = {
  trigger: '&',
  pattern: /&(?:#(\d{1,7})|#[xX]([0-9a-fA-F]{1,6})|([A-Za-z]{2,7}));/g,
  unfinished: /&(?:#\d{0,7}|#[xX][0-9a-fA-F]{0,6}|[A-Za-z]{0,7})$/,
  read: ([, decimal, hex, name]) =>
    name === undefined
      ? character(Number.parseInt(decimal ?? hex ?? '', decimal === undefined ? 16 : 10))
      : own(named, name),
};

const short: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' };

/** A shell, a pattern or Markdown can escape any punctuation. */
const backslashes: EscapeScheme = {
  trigger: '\\',
  pattern: /\\(?:u([0-9a-fA-F]{4})|u\{([0-9a-fA-F]{1,6})\}|x([0-9a-fA-F]{2})|([ -/:-@[-`{-~bfnrt]))/g,
  unfinished: /\\(?:u[0-9a-fA-F]{0,3}|u\{[0-9a-fA-F]{0,6}|x[0-9a-fA-F]?)?$/,
  read: ([, unit, point, byte, letter]) =>
    letter === undefined ? character(Number.parseInt(unit ?? point ?? byte ?? '', 16)) : (own(short, letter) ?? letter),
};

const percents: EscapeScheme = {
  trigger: '%',
  pattern:
    /%(?:[0-7][0-9a-f]|[cd][0-9a-f]%[89ab][0-9a-f]|e[0-9a-f](?:%[89ab][0-9a-f]){2}|f[0-7](?:%[89ab][0-9a-f]){3})/gi,
  unfinished: /(?:%[c-f][0-9a-f](?:%[89ab][0-9a-f]){0,2}(?:%[0-9a-f]?)?|%[0-9a-f]?)$/i,
  read: ([text]) => {
    try {
      return decodeURIComponent(text);
    } catch {
      return undefined;
    }
  },
};

const schemes = [entities, backslashes, percents] as const;

/** Levels of nested escaping to decode. */
const maxEscapeDepth = 3;

/** The lookbehind keeps a long run of spaces from being searched again at each of them. */
const lineBreak = /(?<![ \t])[ \t]*[\r\n]\s*/g;
/** Trailing whitespace may be followed by a line break in the next chunk. */
const lineBreakOrEnd = /(?<![ \t])(?:[ \t]*[\r\n]\s*|[ \t]+$)/g;

/** Separators in `de:ad:be:ef` or `de ad be ef`. */
const byteSeparator = /(?<=[0-9a-f]{2})[:\- ](?=[0-9a-f]{2}(?![0-9a-f]))/gi;
const byteSeparatorOrEnd = /(?<=[0-9a-f]{2})[:\- ](?=[0-9a-f]{2}(?![0-9a-f])|[0-9a-f]?$)/gi;
const separatedBytes = /(?:[0-9a-f]{2}[:\- ]){3}/i;
const endsInBytes = /[0-9a-f]{2}[:\- ][0-9a-f]{0,2}$/i;

/** A decoded view of the text. If `joined` is set, only matches that span a removed separator are new. */
export interface Decoding {
  readonly view: DecodedView;
  readonly joined?: 'lines' | 'bytes';
}

/** Whether a complete text has no escape, line break or separated bytes. */
export const hasOneDecoding = (text: string): boolean =>
  !hasTrigger(text) && !hasBreak(text, false) && !separatedBytes.test(text);

const hasTrigger = (text: string): boolean => schemes.some(({ trigger }) => text.includes(trigger));

/**
 * Returns all decodings of a text, starting with the text itself.
 * @param more set if more text may follow, so that a possible trailing separator is removed too.
 */
export function decodingsOf(text: string, more = false): Decoding[] {
  const plain = identityView(text);
  const read = [plain, ...unescapedViews(plain)];
  const breaks = more ? lineBreakOrEnd : lineBreak;
  const lines = read.flatMap((view) => (hasBreak(view.text, more) ? (decodeView(view, breaks, () => '') ?? []) : []));
  const apart = separatedBytes.test(text) || (more && endsInBytes.test(text));
  const bytes = apart ? decodeView(plain, more ? byteSeparatorOrEnd : byteSeparator, () => '') : undefined;
  return [
    ...read.map((view): Decoding => ({ view })),
    ...lines.map((view): Decoding => ({ view, joined: 'lines' })),
    ...(bytes ? [{ view: bytes, joined: 'bytes' } as const] : []),
  ];
}

/** Decodes each escape scheme alone, then all schemes together repeatedly. */
function unescapedViews(plain: DecodedView): DecodedView[] {
  const present = schemes.filter(({ trigger }) => plain.text.includes(trigger));
  const single = present.flatMap(({ pattern, read }) => decodeView(plain, pattern, read) ?? []);
  const deep: DecodedView[] = [];
  let view = single.length === 1 ? single[0] : unescapeAll(plain);
  if (single.length > 1 && view) deep.push(view);
  for (let depth = 1; depth < maxEscapeDepth && view; depth++) {
    view = unescapeAll(view);
    if (view) deep.push(view);
  }
  return [...single, ...deep];
}

const anyEscape = new RegExp(
  schemes.map(({ pattern }) => pattern.source.replaceAll(/\((?!\?)/g, '(?:')).join('|'),
  'gi',
);
/** Finds the scheme for a match of {@link anyEscape} by its first character. */
const oneEscape = new Map(
  schemes.map(({ trigger, pattern, read }) => [
    trigger,
    { read, pattern: new RegExp(`^${pattern.source}$`, pattern.flags.replace('g', '')) },
  ]),
);

function unescapeAll(view: DecodedView): DecodedView | undefined {
  if (!hasTrigger(view.text)) return undefined;
  return decodeView(view, anyEscape, ([text]) => {
    const one = oneEscape.get(text.charAt(0));
    const match = one?.pattern.exec(text);
    return match ? one?.read(match) : undefined;
  });
}

const hasBreak = (text: string, more: boolean): boolean =>
  text.includes('\n') || text.includes('\r') || (more && /[ \t]$/.test(text));

/** Returns the start of a truncated escape sequence at the end of the text, or `text.length` if there is none. */
export function partialEscapeStart(text: string): number {
  const tail = text.slice(-longestEscape);
  const starts = schemes
    .map(({ trigger, unfinished }) => (tail.includes(trigger) ? tail.search(unfinished) : -1))
    .filter((at) => at >= 0);
  return starts.length === 0 ? text.length : text.length - tail.length + Math.min(...starts);
}

const longestEscape = 16;

const own = (names: Readonly<Record<string, string>>, name: string): string | undefined =>
  Object.hasOwn(names, name) ? names[name] : undefined;

const character = (point: number): string | undefined =>
  point > 0 && point <= 0x10ffff ? String.fromCodePoint(point) : undefined;
