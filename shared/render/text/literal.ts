/** Shows a value so that a different value never looks the same, on one line and in any script. */

import { hashOfValue } from '../../model/op/value.ts';
import { maskUrlPasswords } from '../../redact/url-passwords.ts';
import { escapeInvisible, unicodeEscape } from '../../text/invisible.ts';

export interface ShownLiteral {
  /** In double quotes, with JSON's escapes, and `␣` for each space that Markdown would drop. */
  readonly quoted: string;
  /** For a code span: without the quotes where nothing needed an escape. */
  readonly bare: string;
  /** Follows the value where the text alone does not identify it: a reason and the start of its SHA-256. Otherwise empty. */
  readonly note: string;
}

let segmenter: Intl.Segmenter | undefined;

/** Creates the segmenter on first use, because loading its tables would slow every command's start. */
function graphemesOf(text: string): Intl.Segments {
  segmenter ??= new Intl.Segmenter('en');
  return segmenter.segment(text);
}

/** @param longest UTF-16 units of the escaped text that are shown. */
export function showLiteral(value: string, longest: number): ShownLiteral {
  const text = maskUrlPasswords(value);
  const escaped = escapeInvisible(JSON.stringify(text.slice(0, longest + 32)).slice(1, -1))
    // Escape the characters that Lockkeeper itself uses to display a space and, in Slack, a backtick.
    .replace(/[␣ˋ]|^\u3000|\u3000$/g, unicodeEscape)
    .replace(/ {2,}|^ | $/g, (spaces) => '␣'.repeat(spaces.length));
  const isCut = escaped.length > longest;
  const shown = isCut ? `${escaped.slice(0, graphemesOf(escaped).containing(longest)?.index)}…` : escaped;
  const reason = isCut ? 'shortened' : ambiguityOf(escaped);
  const unescaped = shown.replace(/\\(["\\])/g, '$1');
  const needsQuotes = /^"|^$/.test(unescaped) || !text.startsWith(isCut ? unescaped.slice(0, -1) : unescaped);
  const note = reason ? ` (${reason}, hash ${hashOfValue(text).slice(0, 12)})` : '';
  return { quoted: `"${shown}"`, bare: needsQuotes ? `"${shown}"` : unescaped, note };
}

/** Cyrillic and Greek letters, and punctuation, that common fonts draw like ASCII. */
const lookAlikes = /[аеіјорсѕухһԁԛԝӏАВЕІЈКМНОРСЅТХοινϲϳΑΒΕΖΗΙΚΜΝΟΡΤΥΧɡ\u2010-\u2013\u2024\u2044\u2212\u2215]/gu;

function ambiguityOf(text: string): string | undefined {
  if (/^[ -~]*$/.test(text)) return undefined;
  if (/\p{DI}/u.test(text)) return 'zero-width characters';
  if (text !== text.normalize('NFC')) return 'not in Unicode NFC';
  const mixed =
    /\p{sc=Latin}[\p{sc=Cyrillic}\p{sc=Greek}\p{sc=Armenian}\p{sc=Cherokee}]|[\p{sc=Cyrillic}\p{sc=Greek}\p{sc=Armenian}\p{sc=Cherokee}]\p{sc=Latin}/u;
  return mixed.test(text) || /^[ -~]*$/.test(text.normalize('NFKC').replace(lookAlikes, '')) ? 'not ASCII' : undefined;
}
