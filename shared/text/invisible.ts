/** Characters that a reader cannot see, and the places where a script needs them. */

const nonLatin = String.raw`(?![\p{sc=Latin}\p{sc=Greek}\p{sc=Cyrillic}\p{DI}])[\p{L}\p{M}]`;
const rightToLeft = String.raw`[\p{scx=Arabic}\p{scx=Hebrew}]`;

const spelling = [
  // Joiners and word breaks of Persian, Indic scripts, Thai and others.
  String.raw`[\u200B-\u200D\u180B-\u180F](?<=${nonLatin}.)`,
  // Emoji sequences, glyph variants and regional flags.
  String.raw`\u200D(?<=[\p{ExtPict}\p{EMod}\uFE0F].)(?=\p{ExtPict})`,
  String.raw`\p{VS}(?<=[\p{ExtPict}\p{sc=Han}].)|\uFE0F(?=\u20E3)`,
  String.raw`\u{1F3F4}[\u{E0061}-\u{E007A}]{5}\u{E007F}`,
  // Direction marks, but no overrides or embeddings; and the format characters that have a glyph.
  String.raw`[\u200E\u200F\u061C](?:(?<=${rightToLeft}.)|(?=${rightToLeft}))`,
  String.raw`[\u0600-\u0605\u06DD\u070F\u08E2]`,
].join('|');

const invisible = new RegExp(String.raw`(${spelling})|[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{DI}]`, 'gu');

/** Replaces each control or invisible character, unless it is part of the spelling of the word or emoji around it. */
export const replaceInvisible = (text: string, replacement: (character: string) => string): string =>
  /^[ -~]*$/.test(text)
    ? text
    : text.replace(invisible, (found: string, needed: string | undefined) => needed ?? replacement(found));

/** A character as JSON escapes it: `\u00a0`. */
export const unicodeEscape = (character: string): string =>
  character.replace(/[\s\S]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Escapes invisible characters, and blanks other than the plain space. */
export const escapeInvisible = (text: string): string =>
  replaceInvisible(text, unicodeEscape).replace(/(?![ \u3000])[\p{Zs}\u2800]/gu, unicodeEscape);

/** `U+00A0`. */
export const codePointName = (character: string): string =>
  `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
