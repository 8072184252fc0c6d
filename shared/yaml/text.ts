import type { Problem } from '../errors/error.ts';
import { decodeUtf8 } from '../input/decode.ts';
import { formatSize } from '../input/limits.ts';
import { sha256 } from '../json/sha256.ts';
import type { FileKind } from './file-kind.ts';

export type FileText = { readonly text: string; readonly hash: string } | { readonly problem: Problem };

/** Decodes the file and returns the SHA-256 of its bytes. Skips a UTF-8 byte order mark, which YAML allows. A file above the limit may arrive cut short. */
export function fileText(bytes: Uint8Array | string, file: string, kind: FileKind): FileText {
  const raw = typeof bytes === 'string' ? new TextEncoder().encode(bytes) : bytes;
  const start = { file, line: 1, column: 1 };
  const { syntax, size } = kind.codes;
  if (raw.length > kind.maxBytes) {
    const limit = `the limit is ${kind.maxBytes} (${formatSize(kind.maxBytes)})`;
    return { problem: { code: size, message: `the ${kind.noun} is too large; ${limit}: split it`, at: start } };
  }
  if ((raw[0] === 0xff && raw[1] === 0xfe) || (raw[0] === 0xfe && raw[1] === 0xff)) {
    return {
      problem: {
        code: syntax,
        message: 'the file starts with the byte order mark of UTF-16: save it as UTF-8',
        at: start,
      },
    };
  }
  if (raw.subarray(0, 16).filter((byte) => byte === 0).length >= 4) {
    return { problem: { code: syntax, message: 'the file is UTF-16, UTF-32 or binary: save it as UTF-8', at: start } };
  }
  // YAML allows a lone CR as a line break; the parser does not. Offsets stay the same.
  const text = decodeUtf8(raw)?.replace(/\r(?!\n)/g, '\n');
  if (text === undefined) {
    return {
      problem: {
        code: syntax,
        message: 'this byte is not UTF-8: save the file as UTF-8',
        at: { file, ...firstBadByte(raw) },
      },
    };
  }
  const control = controlCharacter(text, file, kind);
  if (control !== undefined) return { problem: control };
  return { text, hash: sha256(raw) };
}

/** Finds the first line that is not valid UTF-8, then decodes it byte by byte to find the column. */
function firstBadByte(bytes: Uint8Array): { line: number; column: number } {
  let line = 1;
  let from = 0;
  for (
    let end = lineEnd(bytes, from);
    decodeUtf8(bytes.subarray(from, end)) !== undefined && end < bytes.length;
    end = lineEnd(bytes, from)
  ) {
    line += 1;
    from = end;
  }
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let column = 1;
  try {
    for (let at = from; at < bytes.length; at += 1)
      column += decoder.decode(bytes.subarray(at, at + 1), { stream: true }).length;
  } catch {
    // The decoder stopped at the invalid byte, so `column` is its position.
  }
  return { line, column };
}

/** Returns the offset after the next line break, or the end of the file. */
function lineEnd(bytes: Uint8Array, from: number): number {
  const at = bytes.indexOf(0x0a, from);
  return at === -1 ? bytes.length : at + 1;
}

/** YAML forbids control characters, and terminals and providers handle them unpredictably. */
function controlCharacter(text: string, file: string, kind: FileKind): Problem | undefined {
  const at = text.search(/[^\P{Cc}\t\n\r\u0085]/u);
  if (at === -1) return undefined;
  const before = text.slice(0, at);
  const name = `U+${text.charCodeAt(at).toString(16).toUpperCase().padStart(4, '0')}`;
  return {
    code: kind.codes.syntax,
    message: `the control character ${name} is not allowed in a ${kind.noun}: remove it`,
    at: { file, line: before.split('\n').length, column: at - before.lastIndexOf('\n') },
  };
}
