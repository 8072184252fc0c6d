/**
 * Masks the words of secret files. A file's syntax is unknown, and only that could tell the password in `requirepass winter`
 * from the setting in `loglevel notice`. So every word counts as secret, unless readers see it anyway.
 */

import { base64Forms } from '../../../shared/redact/encodings.ts';
import { minSecretLength } from '../../../shared/redact/forms.ts';
import type { Span } from '../../../shared/redact/matcher.ts';
import { redacted, redactSpans } from '../../../shared/redact/redactor.ts';
import { createScanner, type Scanner } from '../../../shared/redact/scanner.ts';

export interface FileWords {
  add(files: Iterable<string>): void;
  /** Registers names that readers see, before or after `add`. A word that occurs in one is not masked. A sentence exempts only itself. */
  publish(names: Iterable<string>): void;
  mask(text: string): string;
}

/** From coarse to fine. A password can contain a separator, so the pieces of every step count. */
const separators = [/[\s"'`]+/, /[:=,;<>]+/, /[()[\]{}@/&?|\\]+/];

/** A comment line, a URL's scheme, and the key that starts a line as in `key: value` or `key=value`. */
const syntax = /^[ \t]*# .*|\b[a-z][a-z\d+]{1,30}:\/\/|^[ \t-]*"?[a-z][\w.-]*"?(?::(?=\s)|[ \t]*=(?=[ \t]*[^\s=]))/gim;

const constant = /^(?:true|false|null|[^\p{L}\p{N}]*)$/iu;

function wordsOf(file: string): string[] {
  let pieces = [file.replace(syntax, ' ')];
  return separators
    .flatMap((separator) => {
      pieces = pieces.flatMap((piece) => piece.split(separator));
      return pieces;
    })
    .filter((word) => word.length >= minSecretLength && !constant.test(word));
}

/** Any other word, and any word in base64, is masked wherever it occurs. */
const shortWord = /^[A-Za-z\d][a-z\d]{0,6}$/;

/** As `port` in `report`. One letter before it can be an option or an escape, as in `-pwinter`. */
const isCoincidence = (text: string, { start, end }: Span): boolean =>
  shortWord.test(text.slice(start, end)) &&
  (/[a-z]{2}/i.test(text.slice(Math.max(0, start - 2), start)) || /[a-z]/i.test(text.charAt(end)));

export function createFileWords(): FileWords {
  const [files, names] = [new Set<string>(), new Set<string>()];
  let scanner: Scanner | undefined;

  function scannerOfWords(): Scanner {
    const published = [...names].filter((name) => !/\s/.test(name)).join(' ');
    const words = [...new Set([...files].flatMap(wordsOf))].filter((word) => !published.includes(word));
    const forms = words
      .flatMap((word) => [word, ...base64Forms(word)])
      .filter(({ length }) => length >= minSecretLength);
    const created = createScanner();
    created.add({ forms: forms.map((text) => ({ text, fragment: undefined })), hex: [], fullyEscaped: () => [] });
    return created;
  }

  function extend(known: Set<string>, more: Iterable<string>): void {
    const { size } = known;
    for (const one of more) known.add(one);
    if (known.size > size) scanner = undefined;
  }

  return {
    add: (more) => extend(files, more),
    publish: (more) => extend(names, more),
    mask(text) {
      if (files.size === 0 || text === redacted || names.has(text)) return text;
      scanner ??= scannerOfWords();
      const spans = scanner.spans(text).filter((span) => !isCoincidence(text, span));
      return redactSpans(text, spans);
    },
  };
}
