import { isUtf8 } from 'node:buffer';
import { LockkeeperError } from '../errors/error.ts';

/** Larger inputs are rejected before parsing. A 50 MB input needs less than 512 MB of memory. */
export const maxInputMiB = 128;
export const maxInputBytes = maxInputMiB * 1024 * 1024;

/**
 * Validates UTF-8 and strips a byte order mark. Returns bytes, because a string would need twice the memory.
 * @throws UnreadableError with the first invalid line.
 */
export function inputBytes(bytes: Uint8Array): Uint8Array {
  if (bytes.length > maxInputBytes) throw new UnreadableError(`it is larger than ${maxInputMiB} MiB`);
  const wide = (bytes[0] === 0xff && bytes[1] === 0xfe) || (bytes[0] === 0xfe && bytes[1] === 0xff);
  if (wide)
    throw new UnreadableError(
      'it is UTF-16',
      {},
      'Write it as UTF-8: in PowerShell with `| Out-File -Encoding utf8 <file>`.',
    );
  if (!isUtf8(bytes)) throw new UnreadableError('it is not UTF-8', { line: firstInvalidLine(bytes) });
  return bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? bytes.subarray(3) : bytes;
}

/** Lines can be validated separately, because a newline byte is never part of a multi-byte character. */
function firstInvalidLine(bytes: Uint8Array): number {
  let line = 1;
  for (let start = 0; ; line++) {
    const end = bytes.indexOf(0x0a, start);
    if (end < 0 || !isUtf8(bytes.subarray(start, end))) return line;
    start = end + 1;
  }
}

/** A numbered line of NDJSON input. */
export interface InputLine {
  readonly line: number;
  readonly bytes: Uint8Array;
}

/** Yields the non-blank lines without copying them. */
export function* inputLines(bytes: Uint8Array): Generator<InputLine> {
  let line = 0;
  for (let start = 0; start < bytes.length;) {
    line++;
    const found = bytes.indexOf(0x0a, start);
    const end = found < 0 ? bytes.length : found;
    if (!isBlank(bytes, start, end)) yield { line, bytes: bytes.subarray(start, end) };
    start = end + 1;
  }
}

function isBlank(bytes: Uint8Array, start: number, end: number): boolean {
  for (let at = start; at < end; at++) if ((bytes[at] ?? 0) > 0x20) return false;
  return true;
}

/** A position in the input: a JSON pointer, a 1-based stream line with a pointer, or the line and column of a syntax error. */
interface InputPosition {
  readonly pointer?: string;
  readonly line?: number;
  readonly column?: number;
}

/** Malformed or unsupported input. The message gives the position and the problem but never the content, which may include secrets. */
export class UnreadableError extends LockkeeperError {
  readonly at: InputPosition;
  /** The problem, without the position. */
  readonly says: string;

  constructor(says: string, at: InputPosition = {}, hint?: string) {
    super({
      code: 'DRIFT_INPUT_INVALID',
      message: `The input cannot be read: ${says}${formatPosition(at)}.`,
      ...(hint === undefined ? {} : { hint }),
      details: { ...at },
    });
    this.at = at;
    this.says = says;
  }

  /** Returns a copy of this error with a line number. */
  onLine(line: number): UnreadableError {
    return new UnreadableError(this.says, { ...this.at, line }, this.problem.hint);
  }
}

function formatPosition({ pointer, line, column }: InputPosition): string {
  const onLine = line === undefined ? '' : `, on line ${line}`;
  const inColumn = column === undefined ? '' : `, column ${column}`;
  return `${pointer === undefined ? '' : `, at ${pointer === '' ? 'the top level' : pointer}`}${onLine}${inColumn}`;
}
