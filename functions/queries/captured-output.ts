import { encodingOf } from '../../shared/input/decode.ts';
import { inputBytes, inputLines, maxInputBytes, UnreadableError } from '../../shared/json/input-bytes.ts';

/**
 * A tool's output as UTF-8, without what a shell or a CI wrapper added while capturing it. Line numbers stay those of the file.
 *
 * @throws UnreadableError
 */
export const capturedOutput = (bytes: Uint8Array): Uint8Array =>
  withoutWrapper(inputBytes(bytes.length > maxInputBytes ? bytes : asUtf8(bytes)));

function asUtf8(bytes: Uint8Array): Uint8Array {
  const encoding = encodingOf(bytes);
  if (encoding === 'utf-8') return bytes;
  try {
    return Buffer.from(new TextDecoder(encoding, { fatal: true }).decode(bytes));
  } catch {
    throw new UnreadableError('it begins as UTF-16, but is truncated or damaged');
  }
}

/** The wrappers of setup-terraform and setup-opentofu echo the command and append workflow commands. No line of JSON begins like these. */
const wrapperLine = /^(?:\[command\]|::(?:debug|set-output|notice|warning|error|group|endgroup)[ :]|##\[\w)/;
const wrapperExit = /^::(?:debug::exitcode: |set-output name=exitcode::|error::\w+ exited with code )(\d+)/;

/** Blanks the wrapper's lines in place: an input can be too large to copy. */
function withoutWrapper(bytes: Uint8Array): Uint8Array {
  for (const { line, bytes: row } of inputLines(bytes)) {
    if (!'[:#'.includes(String.fromCharCode(row[0] ?? 0))) continue;
    const start = String.fromCharCode(...row.subarray(0, 64));
    const exit = wrapperExit.exec(start)?.[1] ?? '0';
    // With -detailed-exitcode, 2 means that there are changes.
    if (exit !== '0' && exit !== '2') {
      const hint = 'Fix the failing command and capture its output again.';
      throw new UnreadableError(`the wrapper reports that the tool exited with code ${exit}`, { line }, hint);
    }
    if (wrapperLine.test(start)) row.fill(0x20);
  }
  return bytes;
}
