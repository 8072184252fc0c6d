import { codes } from '../../../shared/errors/codes.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { isPlainMap } from '../../../shared/json/json-value.ts';
import type { CommandResult } from '../model/result.ts';
import { documentCodec } from './document-codec.ts';

/** The output of `--json`. `ok` is true exactly when the exit code is 0; otherwise `error` is set. */
export type Envelope =
  | { readonly ok: true; readonly command: string }
  | {
      readonly ok: false;
      readonly command: string | null;
      readonly error: { readonly code: string; readonly message: string; readonly hint?: string };
    };

export function buildEnvelope(
  command: string,
  { exit, problem, document }: Pick<CommandResult, 'exit' | 'problem' | 'document'>,
): Envelope {
  // mutation-point: result.json-keys
  const fields = Object.entries(withErrorCodes(documentCodec.encode(document))).filter(
    ([name]) => !['ok', 'command', 'error'].includes(name),
  );
  if (exit === 0) return { ok: true, command, ...Object.fromEntries(fields) };
  const error = errorOf(
    problem ?? { code: 'INTERNAL', message: `The command exited with ${exit} without reporting an error.` },
  );
  return { ok: false, command, error, ...Object.fromEntries(fields) };
}

/** Copies each line's problem code to `errorCode`, in plans and receipts. */
function withErrorCodes(document: CommandResult['document']): CommandResult['document'] {
  const { lines, receipt } = document;
  const coded = (line: unknown): unknown =>
    isPlainMap(line) && isPlainMap(line['problem']) ? { ...line, errorCode: line['problem']['code'] } : line;
  return {
    ...document,
    ...(Array.isArray(lines) && { lines: lines.map(coded) }),
    ...(isPlainMap(receipt) && { receipt: withErrorCodes(receipt) }),
  };
}

export const failureEnvelope = (command: string | null, problem: Problem): Envelope => ({
  ok: false,
  command,
  error: errorOf(problem),
});

/** Details cannot overwrite the code, message or hint. A newer installation may report a code that this version does not know. */
function errorOf({ code, message, hint = codes[code]?.hint, at, details }: Problem) {
  return { ...details, ...(at ? { at } : {}), code, message, hint };
}
