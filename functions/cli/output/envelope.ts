import { anyReader, type Reader } from '../../../shared/advice/reader.ts';
import { hintOf, spellProblem } from '../../../shared/advice/sentences.ts';
import { listedProblems } from '../../../shared/errors/details.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { isPlainMap } from '../../../shared/json/json-value.ts';
import type { CommandResult } from '../../queries/result.ts';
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
  reader: Reader = anyReader,
): Envelope {
  // mutation-point: result.json-keys
  const fields = Object.entries(
    withErrorCodes(documentCodec.encode(spelled(document, reader) as CommandResult['document'])),
  ).filter(([name]) => !['ok', 'command', 'error'].includes(name));
  if (exit === 0) return { ok: true, command, ...Object.fromEntries(fields) };
  const error = errorOf(
    problem ?? { code: 'INTERNAL', message: `The command exited with ${exit} without reporting an error.` },
    reader,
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
  error: errorOf(problem, anyReader),
});

/** A report's problems were spelled for a reader who knew their scope and line. */
const spellOnce = (problem: Problem, reader: Reader): Problem =>
  problem.next || problem.hint === undefined || listedProblems(problem) ? spellProblem(problem, reader) : problem;

/** Details cannot overwrite the code, message or hint. */
function errorOf(problem: Problem, reader: Reader) {
  const { code, message, at, details } = spellOnce(problem, reader);
  return { ...details, ...(at ? { at } : {}), code, message, hint: hintOf(problem, reader) };
}

/** The fields that lead to problems. Others, such as `outputs`, hold the user's data. */
const problemFields: ReadonlySet<string> = new Set(['lines', 'problem', 'warnings', 'plans', 'problems']);

/** Spells the steps of every problem and report that a command has left as data. */
function spelled(value: unknown, reader: Reader): unknown {
  if (Array.isArray(value)) return value.map((item) => spelled(item, reader));
  if (!isPlainMap(value)) return value;
  if (typeof value['code'] === 'string' && typeof value['message'] === 'string')
    return spellOnce(value as unknown as Problem, reader);
  const found = Object.entries(value).filter(([name]) => problemFields.has(name));
  return { ...value, ...Object.fromEntries(found.map(([name, inner]) => [name, spelled(inner, reader)])) };
}
