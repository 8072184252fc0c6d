import * as fc from 'fast-check';

/** Generates text from fragments used in injection attacks. */
export const hostile = fc
  .array(
    fc.oneof(
      fc.string({ unit: 'binary' }),
      fc.constantFrom(
        '@acme/owners',
        '<!--',
        '-->',
        '<img src=x onerror=1>',
        '</details>',
        '`',
        '```',
        '|',
        '\\',
        '\n',
        '\r\n',
        '](',
        '![',
        '#1',
        'GH-7',
        'https://evil.example/',
        'www.evil.example',
        ':tada:',
        '\u202E',
        '\u2028',
        '\u200B',
        '\u0600',
        'د\u200Cر',
        'ש\u200F',
        '~~',
        '**',
        '$x$',
        '&lt;',
        '1. ',
        '- ',
      ),
    ),
    { maxLength: 8 },
  )
  .map((parts) => parts.join(''));

/** Finds invisible characters, except line feeds and those that languages such as Persian need for spelling. */
export const hiddenCharactersIn = (text: string): string[] =>
  text
    // These have a glyph.
    .replace(/[\u0600-\u0605\u06DD\u070F\u08E2]/gu, 'é')
    // A joiner or direction mark beside a character outside ASCII can be part of its spelling.
    .replace(/(?<=\P{ASCII})[\u200B-\u200F\u061C\u180E]|[\u200E\u200F\u061C](?=\P{ASCII})/gu, '')
    .match(/[^\P{Cc}\n]|\p{Cf}/gu) ?? [];
