/** Encodings in which a secret may appear, for example in an echoed request, a logged URL or an HTML page. */

/** JSON-escaped once and twice, including variants that escape `/` or non-ASCII characters. */
export function jsonForms(value: string): string[] {
  const once = [...new Set(jsonEscapes(value))];
  return once.concat(...once.map(jsonEscapes));
}

function jsonEscapes(value: string): string[] {
  const plain = JSON.stringify(value).slice(1, -1);
  const slashes = plain.replaceAll('/', '\\/');
  if (!/[\u0080-\uffff]/.test(plain)) return [plain, slashes];
  const unicode = (text: string, write: (hex: string) => string) =>
    text.replace(/[\u0080-\uffff]/g, (unit) => `\\u${write(unit.charCodeAt(0).toString(16).padStart(4, '0'))}`);
  return [plain, slashes, unicode(plain, (hex) => hex), unicode(plain, (hex) => hex.toUpperCase())];
}

/** Percent-encoded: as a component, as a whole URL, strictly, as a form with `+`; with upper-case and lower-case hex. */
export function percentForms(value: string): string[] {
  const wellFormed = value.toWellFormed();
  const component = encodeURIComponent(wellFormed);
  const strict = component.replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
  const form = new URLSearchParams({ v: wellFormed }).toString().slice(2);
  const upper = [...new Set([component, encodeURI(wellFormed), strict, form, component.replaceAll('%20', '+')])];
  return upper.concat(upper.map((text) => text.replace(/%[0-9A-F]{2}/g, (triple) => triple.toLowerCase())));
}

/** Base64 and base64url, padded and unpadded, at all three byte alignments. Edge characters that depend on neighboring bytes are trimmed. */
export function base64Forms(value: string): string[] {
  const bytes = Buffer.from(`\0\0${value}`);
  const forms: string[] = [];
  for (const before of [0, 1, 2]) {
    const first = Math.ceil((before * 8) / 6);
    const end = ((before + bytes.length - 2) * 8) / 6;
    const standard = bytes.toString('base64', 2 - before);
    const alphabets = /[+/]/.test(standard)
      ? [standard, standard.replaceAll('+', '-').replaceAll('/', '_')]
      : [standard];
    for (const text of alphabets)
      forms.push(text.slice(first), text.slice(first, Math.ceil(end)), text.slice(first, Math.floor(end)));
  }
  return forms;
}

/** Lower-case hex. The scanner lower-cases its input to match other cases. */
export const hexForm = (value: string): string => Buffer.from(value).toString('hex');

/** HTML-escaped with the common entity variants. */
export function htmlForms(value: string): string[] {
  const text = value.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  const quoted = text.replaceAll('"', '&quot;');
  const apostrophes = ['&#39;', '&#x27;', '&apos;'].map((entity) => quoted.replaceAll("'", entity));
  const slashed = quoted.replaceAll("'", '&#x27;').replaceAll('/', '&#x2F;');
  return [text, quoted, ...apostrophes, slashed];
}

/** With every character escaped: percent-encoded, or as an HTML numeric reference. */
export function fullyEscapedForms(value: string): string[] {
  const everyByte = hexForm(value).replace(/../g, '%$&');
  const points = Array.from(value, (char) => char.codePointAt(0) ?? 0);
  const byNumber = (mark: string, written: readonly string[]) =>
    written.map((number) => `&#${mark}${number};`).join('');
  const hex = points.map((point) => point.toString(16));
  const numbered = [
    byNumber('', points.map(String)),
    byNumber('x', hex),
    byNumber(
      'x',
      hex.map((number) => number.toUpperCase()),
    ),
  ];
  return [everyByte, everyByte.toUpperCase(), ...numbered];
}

/** With whitespace trimmed, collapsed or removed. */
export function flattenedForms(value: string): string[] {
  const trimmed = value.trim();
  return [trimmed, trimmed.replace(/\s+/g, ' '), trimmed.replace(/\s+/g, '')];
}

/** Inside the quotes of a shell, SQL or CSV, and with the octal bytes that Bash and git print in the C locale. */
export function quotedForms(value: string): string[] {
  const apostrophes = [`'\\''`, `'"'"'`, "''"].map((escaped) => value.replaceAll("'", escaped));
  const octal = value.replace(/[\u0080-\uffff]+/g, (text) =>
    Array.from(Buffer.from(text), (byte) => `\\${byte.toString(8)}`).join(''),
  );
  return [...apostrophes, value.replaceAll('"', '""'), octal];
}
