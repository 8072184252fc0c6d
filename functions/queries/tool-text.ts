import { decryptObject } from '../../shared/iac/jobs/encrypted-object.ts';
import type { EncryptedObjectRef } from '../../shared/model/iac/tool-work.ts';
import { maskUrlPasswords } from '../../shared/redact/url-passwords.ts';
import type { Painter } from '../../shared/render/terminal/paint.ts';
import { replaceInvisible, unicodeEscape } from '../../shared/text/invisible.ts';
import type { Store } from './reader.ts';

/** Decrypts an object with the caller's own access to the bucket. Undefined if there is none, or it has expired. @throws LockkeeperError SEAL_UNREADABLE */
export async function readEncrypted(
  { objects }: Pick<Store, 'objects'>,
  reference: EncryptedObjectRef | undefined,
): Promise<Buffer | undefined> {
  const stored = reference && (await objects.get(reference.object));
  return reference && stored && decryptObject(stored.body, reference);
}

/** Keeps indentation and line length, and replaces the characters that could control a terminal. */
export const printable = (text: string): string =>
  replaceInvisible(maskUrlPasswords(text).replaceAll('\r\n', '\n'), (found) =>
    /[\n\t]/.test(found) ? found : unicodeEscape(found),
  );

/** A stored diff with its symbols coloured. */
export const diffText = (diff: string, paint: Painter): string =>
  printable(diff)
    .replace(
      /^( {0,10})([-+~]|-\/\+|\+\/-) /gm,
      (_row, indent: string, symbol: string) =>
        `${indent}${paint(symbol === '+' ? 'done' : symbol === '~' ? 'open' : 'bad', symbol)} `,
    )
    .replace(/# forces replacement$/gm, (note) => paint('bad', note));
