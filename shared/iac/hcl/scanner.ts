/** Splits HCL into tokens on demand, because the grammar decides whether code or a template's text comes next. It never goes back. */
import { maxDepth, type Span } from './syntax.ts';

export class HclSyntaxError extends Error {}

export interface Token extends Span {
  readonly kind: 'name' | 'number' | 'heredoc' | 'newline' | 'symbol' | 'end';
  readonly text: string;
}

/** Where a template's text ends: at a quote, at a heredoc's marker, or with the input. */
export type TemplateEnd = 'quote' | 'input' | { readonly marker: string };

const space = /[^\S\n]*/y;
const tokenKinds = [
  ['name', /[\p{ID_Start}_][\p{ID_Continue}-]*/uy],
  ['number', /\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/y],
  ['newline', /\n/y],
  ['heredoc', /<<-?[\p{ID_Start}_][\p{ID_Continue}-]*\r?\n/uy],
  ['symbol', /\.\.\.|[=!<>]=|=>|&&|\|\||::|[\s\S]/y],
] as const;

const plainText = /[^"\\$%\n]+/y;
const escapeSequence = /\\(?:[nrt"\\]|u[\da-fA-F]{4}|U000[\da-fA-F]{5}|U0010[\da-fA-F]{4})/y;
const escaped: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '"': '"', '\\': '\\' };

export class Scanner {
  readonly comments: Span[] = [];
  /** The end of what has been taken. */
  at = 0;
  readonly #source: string;
  #next: Token | undefined;
  #depth = 0;
  #skipsNewlines = false;

  constructor(source: string) {
    this.#source = source;
  }

  peek(): Token {
    this.#next ??= this.#tokenAt(this.at);
    while (this.#skipsNewlines && this.#next.kind === 'newline') this.#next = this.#tokenAt(this.#next.end);
    return this.#next;
  }

  take(): Token {
    const token = this.peek();
    this.moveTo(token.end);
    return token;
  }

  /** Takes the next token if it is this one. */
  accept(text: string): boolean {
    if (this.peek().text !== text) return false;
    this.take();
    return true;
  }

  expect(text: string): void {
    if (!this.accept(text)) throw new HclSyntaxError(`expected ${text}`);
  }

  expectName(): string {
    if (this.peek().kind !== 'name') throw new HclSyntaxError('expected a name');
    return this.take().text;
  }

  /** Reads one level deeper. A line break ends an attribute in a body or an object, and means nothing in other brackets. */
  nested<T>(newlines: 'skip' | 'keep' | 'same', read: () => T): T {
    if (this.#depth >= maxDepth) throw new HclSyntaxError('nested too deeply');
    const outer = this.#skipsNewlines;
    if (newlines !== 'same') this.#skipsNewlines = newlines === 'skip';
    this.#depth += 1;
    try {
      return read();
    } finally {
      this.#depth -= 1;
      this.#skipsNewlines = outer;
    }
  }

  /** Continues after an error, at the end of the line. */
  skipLine(): void {
    this.moveTo(this.#lineEnd(this.#next?.start ?? this.at));
  }

  /** Continues after an error, at the token that has been looked at. */
  skipSpace(): void {
    this.moveTo(this.#next?.start ?? this.at);
  }

  moveTo(at: number): void {
    [this.at, this.#next] = [at, undefined];
  }

  /** Takes a template's text, and what follows it: `${`, `%{`, or the template's end. */
  templateText(until: TemplateEnd): Span & { readonly text: string; readonly opens?: '${' | '%{' } {
    const [source, start] = [this.#source, this.at];
    let text = '';
    for (;;) {
      const end = this.at;
      if (this.#takeTemplateEnd(until)) return { text, start, end };
      const opens = (['${', '%{'] as const).find((one) => source.startsWith(one, end));
      if (opens) {
        this.at += 2;
        return { text, start, end, opens };
      }
      text += this.#takeCharacters(until === 'quote');
    }
  }

  #takeTemplateEnd(until: TemplateEnd): boolean {
    const [source, at] = [this.#source, this.at];
    if (until === 'input') return at >= source.length;
    if (at >= source.length || (until === 'quote' && source[at] === '\n')) throw new HclSyntaxError('unclosed text');
    const isEnd =
      until === 'quote'
        ? source[at] === '"'
        : source[at - 1] === '\n' && source.slice(at, this.#lineEnd(at)).trim() === until.marker;
    if (isEnd) this.at = until === 'quote' ? at + 1 : source.indexOf(until.marker, at) + until.marker.length;
    return isEnd;
  }

  #takeCharacters(isQuoted: boolean): string {
    const [source, at] = [this.#source, this.at];
    if (source.startsWith('$${', at) || source.startsWith('%%{', at)) {
      this.at += 3;
      return source.slice(at + 1, at + 3);
    }
    if (isQuoted && source[at] === '\\') {
      const sequence = this.#match(escapeSequence, at);
      if (sequence === undefined) throw new HclSyntaxError('invalid escape');
      this.at += sequence.length;
      return escaped[sequence.slice(1)] ?? String.fromCodePoint(Number.parseInt(sequence.slice(2), 16));
    }
    const text = this.#match(plainText, at) ?? source.charAt(at);
    this.at += text.length;
    return text;
  }

  #tokenAt(from: number): Token {
    const start = this.#afterComments(from);
    for (const [kind, pattern] of tokenKinds) {
      const text = this.#match(pattern, start);
      if (text !== undefined) return { kind, text, start, end: start + text.length };
    }
    return { kind: 'end', text: '', start, end: start };
  }

  #afterComments(from: number): number {
    const source = this.#source;
    for (let at = from; ;) {
      const start = at + (this.#match(space, at)?.length ?? 0);
      if (source[start] === '#' || source.startsWith('//', start)) at = this.#lineEnd(start);
      else if (source.startsWith('/*', start)) at = this.#commentEnd(start);
      else return start;
      this.comments.push({ start, end: at });
    }
  }

  #commentEnd(start: number): number {
    const close = this.#source.indexOf('*/', start + 2);
    if (close >= 0) return close + 2;
    this.moveTo(this.#source.length);
    throw new HclSyntaxError('unclosed comment');
  }

  #lineEnd(at: number): number {
    const end = this.#source.indexOf('\n', at);
    return end < 0 ? this.#source.length : end;
  }

  #match(pattern: RegExp, at: number): string | undefined {
    pattern.lastIndex = at;
    return pattern.test(this.#source) ? this.#source.slice(at, pattern.lastIndex) : undefined;
  }
}
