import { UnreadableError } from './input-bytes.ts';
import { ExactNumber, type Json } from './json-value.ts';

/** Bounds the parser's recursion. Real tool output is far shallower. */
export const maxJsonDepth = 256;

/**
 * Parses JSON from bytes validated by `inputBytes`. Unlike `JSON.parse`, it rejects duplicate keys and lone surrogates, preserves every digit
 * of numbers, and never quotes the input in errors. Short strings are interned to save memory.
 * @throws UnreadableError with line and column.
 */
export function parseJson(bytes: Uint8Array): Json {
  const parser = {
    bytes: Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length),
    at: 0,
    kept: new Map<number, string>(),
  };
  const value = valueAt(parser, 0);
  skipSpace(parser);
  if (parser.at < bytes.length) throw syntaxError(parser, 'unexpected text after the JSON value');
  return value;
}

interface Parser extends Cursor {
  at: number;
  /** Recent short ASCII strings by hash, so that repeated keys and type names share memory. */
  readonly kept: Map<number, string>;
}

interface Cursor {
  readonly bytes: Buffer;
  readonly at: number;
}

const [quote, backslash, colonSign, commaSign, openMap, closeMap, openList, closeList] = [
  0x22, 0x5c, 0x3a, 0x2c, 0x7b, 0x7d, 0x5b, 0x5d,
] as const;

function syntaxError({ bytes, at }: Cursor, reason: string): UnreadableError {
  const lastBreak = at === 0 ? -1 : bytes.lastIndexOf(0x0a, at - 1);
  let line = 1;
  for (let next = bytes.indexOf(0x0a); next >= 0 && next < at; next = bytes.indexOf(0x0a, next + 1)) line++;
  return new UnreadableError(reason, { line, column: bytes.toString('utf8', lastBreak + 1, at).length + 1 });
}

function skipSpace(parser: Parser): void {
  for (;;) {
    const code = parser.bytes[parser.at];
    if (code !== 0x20 && code !== 0x0a && code !== 0x0d && code !== 0x09) return;
    parser.at++;
  }
}

function valueAt(parser: Parser, depth: number): Json {
  if (depth > maxJsonDepth) throw syntaxError(parser, `it is nested deeper than ${maxJsonDepth} levels`);
  skipSpace(parser);
  const code = parser.bytes[parser.at];
  if (code === openMap) return mapAt(parser, depth);
  if (code === openList) return listAt(parser, depth);
  if (code === quote) return stringAt(parser);
  if (code === undefined) throw syntaxError(parser, 'unexpected end of JSON input');
  for (const [word, value] of literals) {
    if (code === word.charCodeAt(0) && parser.bytes.toString('latin1', parser.at, parser.at + word.length) === word) {
      parser.at += word.length;
      return value;
    }
  }
  return numberAt(parser);
}

const literals: readonly (readonly [string, Json])[] = [
  ['true', true],
  ['false', false],
  ['null', null],
];

function mapAt(parser: Parser, depth: number): Json {
  const map: Record<string, Json> = {};
  parser.at++;
  if (closes(parser, closeMap)) return map;
  for (;;) {
    skipSpace(parser);
    if (parser.bytes[parser.at] !== quote) throw syntaxError(parser, missing(parser, 'a key'));
    const start = parser.at;
    const key = stringAt(parser);
    if (Object.hasOwn(map, key)) throw syntaxError({ ...parser, at: start }, 'duplicate key');
    skipSpace(parser);
    if (parser.bytes[parser.at] !== colonSign) throw syntaxError(parser, missing(parser, 'a colon'));
    parser.at++;
    const value = valueAt(parser, depth + 1);
    if (key === '__proto__') Object.defineProperty(map, key, { value, enumerable: true });
    else map[key] = value;
    if (closes(parser, closeMap)) return map;
    comma(parser);
  }
}

function listAt(parser: Parser, depth: number): Json {
  const list: Json[] = [];
  parser.at++;
  if (closes(parser, closeList)) return list;
  for (;;) {
    list.push(valueAt(parser, depth + 1));
    if (closes(parser, closeList)) return list;
    comma(parser);
  }
}

function closes(parser: Parser, end: number): boolean {
  skipSpace(parser);
  if (parser.bytes[parser.at] !== end) return false;
  parser.at++;
  return true;
}

function comma(parser: Parser): void {
  if (parser.bytes[parser.at] !== commaSign)
    throw syntaxError(parser, missing(parser, 'a comma or the end of the map or list'));
  parser.at++;
}

const missing = ({ bytes, at }: Cursor, what: string): string =>
  at >= bytes.length ? 'unexpected end of JSON input' : `${what} is missing`;

function stringAt(parser: Parser): string {
  const { bytes } = parser;
  const start = parser.at + 1;
  let [hash, all] = [0, 0];
  for (let at = start; ; at++) {
    const code = bytes[at] ?? 0;
    if (code === quote) {
      parser.at = at + 1;
      if (all >= 0x80) return bytes.toString('utf8', start, at);
      return at - start > maxInternedLength ? bytes.toString('latin1', start, at) : intern(parser, start, at, hash);
    }
    if (code === backslash) return escapedString(parser, start);
    if (code < 0x20) throw unfinished(bytes, at);
    all |= code;
    hash = (hash * 31 + code) | 0;
  }
}

const unfinished = (bytes: Buffer, at: number): UnreadableError =>
  syntaxError({ bytes, at }, at >= bytes.length ? 'unterminated string' : 'control character in a string');

const internSlots = 4096;
const maxInternedLength = 64;

function intern({ bytes, kept: texts }: Parser, start: number, end: number, hash: number): string {
  const slot = (hash ^ (hash >>> 12)) & (internSlots - 1);
  const known = texts.get(slot) ?? '';
  if (isSame(known, bytes, start, end)) return known;
  const text = bytes.toString('latin1', start, end);
  texts.set(slot, text);
  return text;
}

function isSame(text: string, bytes: Buffer, start: number, end: number): boolean {
  if (text.length !== end - start) return false;
  for (let at = start; at < end; at++) if (text.charCodeAt(at - start) !== bytes[at]) return false;
  return true;
}

const escapeSequence = /^\\(?:["\\/bfnrt]|u[0-9A-Fa-f]{4})/;
const longestSequence = 6;

/** Finds the end of a string that contains escapes, then decodes it with `JSON.parse`. */
function escapedString(parser: Parser, start: number): string {
  const { bytes } = parser;
  let at = start;
  for (; bytes[at] !== quote; at++) {
    const code = bytes[at] ?? 0;
    if (code < 0x20) throw unfinished(bytes, at);
    if (code !== backslash) continue;
    const found = escapeSequence.exec(bytes.toString('latin1', at, at + longestSequence))?.[0];
    if (found === undefined) throw syntaxError({ bytes, at }, 'invalid escape sequence');
    at += found.length - 1;
  }
  parser.at = at + 1;
  const text = JSON.parse(bytes.toString('utf8', start - 1, at + 1)) as string;
  if (!text.isWellFormed()) throw syntaxError({ bytes, at: start - 1 }, 'lone surrogate in a string');
  return text;
}

const number = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;

/** A double represents decimals with up to this many significant digits without loss. */
const exactDigits = 15;

/** Digits, signs, the point and the letter of an exponent. */
const isNumberSign = (code: number | undefined): boolean =>
  code !== undefined &&
  ((code >= 0x30 && code <= 0x39) || code === 0x2b || code === 0x2d || code === 0x2e || code === 0x45 || code === 0x65);

function numberAt(parser: Parser): Json {
  let end = parser.at;
  while (isNumberSign(parser.bytes[end])) end++;
  number.lastIndex = 0;
  const digits = number.exec(parser.bytes.toString('latin1', parser.at, end))?.[0];
  if (digits === undefined) throw syntaxError(parser, 'expected a JSON value');
  parser.at += digits.length;
  const value = Number(digits);
  const mantissa = digits
    .replace(/[eE].*$/, '')
    .replace(/[-.]/g, '')
    .replace(/^0+/, '');
  const fits =
    Number.isFinite(value) &&
    (mantissa.length <= exactDigits || String(value) === digits) &&
    (value !== 0 || mantissa === '');
  return fits ? value : new ExactNumber(digits);
}
