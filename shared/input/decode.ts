/** Turns input bytes into text, or refuses them. Nothing here replaces a character silently. */

/** UTF-8, without a byte order mark. Undefined if the bytes are not valid. */
export const decodeUtf8 = (bytes: Uint8Array): string | undefined => decodeAs('utf-8', bytes);

/** Undefined if the encoding is unknown or the bytes are not valid in it. */
function decodeAs(encoding: string, bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/** Windows PowerShell writes UTF-16. Without a byte order mark the first character tells, because it is ASCII. */
export function encodingOf([first = 0, second = 1]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || (first === 0 && second > 1) ? 'utf-16be' : 'utf-8';
}

/** UTF-8 or UTF-16, with or without a byte order mark. Undefined for anything else, such as Latin-1, UTF-32 or binary data. */
export function decodeText(bytes: Uint8Array): string | undefined {
  const text = decodeAs(encodingOf(bytes), bytes);
  return text?.includes('\0') ? undefined : text;
}

/** An HTTP body. The `charset` counts only if the bytes are not valid UTF-8 or UTF-16, because many servers mislabel UTF-8. */
export function decodeBody(bytes: Uint8Array, contentType: string | null): string | undefined {
  const encoding = encodingOf(bytes);
  const charset = /\bcharset="?([\w-]+)/i.exec(contentType ?? '')?.[1];
  return decodeAs(encoding, bytes) ?? (charset === undefined ? undefined : decodeAs(charset, bytes));
}
