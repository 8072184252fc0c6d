import { type Decoding, decodingsOf, hasOneDecoding, partialEscapeStart } from './decodings.ts';
import { mayBeFullyEscaped, type SecretForms } from './forms.ts';
import { createMatcher, joinSpans, type Matcher, type Span } from './matcher.ts';

/** Shorter matches across a line break are treated as coincidences. */
const minMatchAcrossBreak = 8;
/** A stream buffers the end of a line only if at least this many characters start a secret. With fewer, almost every line would be delayed. */
const minBufferedAcrossBreak = 3;

/** Finds secrets in every decoding of a text ({@link decodingsOf}), matching hex case-insensitively. Spans refer to the original text. */
export interface Scanner {
  add(secret: SecretForms): void;
  spans(text: string): Span[];
  /** Returns the length of the prefix of `text` whose masking later input cannot affect. */
  stableLength(text: string): number;
}

const hexRun = /[0-9a-f]{8}/i;

export function createScanner(): Scanner {
  const matcher = createMatcher();
  const hexMatcher = createMatcher();
  const deferred: SecretForms['fullyEscaped'][] = [];

  function addDeferred(): void {
    for (const forms of deferred.splice(0)) matcher.add(forms());
  }

  function spansIn({ view, joined }: Decoding): Span[] {
    if (mayBeFullyEscaped(view.text)) addDeferred();
    const found = [
      ...matcher.spans(view.text),
      ...(hexRun.test(view.text) ? hexMatcher.spans(lowerHex(view.text)) : []),
    ];
    return found.flatMap((span) => {
      const kept = joined ? acrossBreak(span, view) : span;
      return kept ? [{ start: view.startOf(kept.start), end: view.endOf(kept.end - 1) }] : [];
    });
  }

  function spans(text: string): Span[] {
    // Most texts are field names and short values, which need only one search.
    if (hasOneDecoding(text) && !hexRun.test(text)) return matcher.spans(text);
    return joinSpans(decodingsOf(text).flatMap(spansIn));
  }

  function stableLength(text: string): number {
    addDeferred();
    const cut = partialEscapeStart(text);
    const decodings = decodingsOf(text.slice(0, cut), true);
    const ends = decodings.map((decoding) => {
      const { view } = decoding;
      const open = Math.min(
        openEnd(matcher, view.text, decoding.joined),
        openEnd(hexMatcher, lowerHex(view.text), decoding.joined),
      );
      return open < view.text.length ? view.startOf(open) : cut;
    });
    return alignToEscapes(decodings, Math.min(cut, ...ends));
  }

  return {
    add({ forms, hex, fullyEscaped }) {
      deferred.push(fullyEscaped);
      matcher.add(forms);
      hexMatcher.add(hex);
    },
    spans,
    stableLength,
  };
}

function openEnd(matcher: Matcher, text: string, joined: Decoding['joined']): number {
  const open = matcher.openEnd(text);
  return joined === 'lines' && text.length - open < minBufferedAcrossBreak ? text.length : open;
}

/** Keeps a match in joined text only if it crosses a break. Other decodings find the rest. */
function acrossBreak(span: Span, view: Decoding['view']): Span | undefined {
  return view.breakIn(span.start, span.end) !== undefined && span.end - span.start >= minMatchAcrossBreak
    ? span
    : undefined;
}

/** Moves an offset back until it splits no escape sequence in any decoding. */
function alignToEscapes(decodings: readonly Decoding[], offset: number): number {
  let at = offset;
  for (let before = -1; before !== at;) {
    before = at;
    for (const { view } of decodings) at = view.alignOffset(at);
  }
  return at;
}

const lowerHex = (text: string): string => text.replace(/[A-F]/g, (digit) => digit.toLowerCase());
