import { execFileSync } from 'node:child_process';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { type Harness, repository } from '../../../test/support/harness/harness.ts';
import { scratchFolder } from '../../../test/support/tools/git/repository.ts';
import type { CommandResult, Screen } from '../../queries/result.ts';
import type { Backend } from '../backends/backend.ts';
import { parseCommandLine } from '../command-line.ts';
import type { CommandContext } from '../commands/command.ts';
import { receiptCommand } from '../commands/inspection/receipt.ts';
import type { Invocation } from '../model/input.ts';
import type { AuditRecord } from './record.ts';

export interface Exported extends Pick<CommandResult, 'exit' | 'problem'> {
  readonly stdout: string;
  readonly notes: readonly string[];
}

/** Runs the `receipt` command with these arguments on the harness's state. */
export async function receipt(
  harness: Harness,
  args: readonly string[],
  redactor = createRedactor(),
): Promise<Exported> {
  const { invocation } = parseCommandLine(['receipt', ...args], '1') as { invocation: Invocation };
  const pieces: string[] = [];
  const backend: Pick<Backend, 'read'> = { read: (use) => use({ store: harness.world(), repository }) };
  const stdout = { write: (text: string) => pieces.push(text), failed: new Promise(() => undefined) };
  const context = {
    backend,
    redactor,
    stdout,
    cwd: scratchFolder(),
    environment: {},
    signal: new AbortController().signal,
  };
  const result = await receiptCommand(invocation, context as unknown as CommandContext);
  return { ...result, stdout: pieces.join(''), notes: result.diagnostics?.({} as Screen).notes ?? [] };
}

export const recordsIn = ({ stdout }: Pick<Exported, 'stdout'>): AuditRecord[] =>
  stdout
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));

export const exported = async (harness: Harness, ...flags: string[]): Promise<AuditRecord[]> =>
  recordsIn(await receipt(harness, ['--export', 'jsonl', ...flags]));

const readCsv = `import csv, io, json, sys
text = io.StringIO(sys.stdin.buffer.read().decode(), newline='')
print(json.dumps(list(csv.reader(text, delimiter=sys.argv[1], strict=sys.argv[1] == ','))))`;

/** Parses with Python's `csv` module, so that the writer is not checked against itself. */
export const parseCsv = (input: string, separator = ','): string[][] =>
  JSON.parse(execFileSync('python3', ['-c', readCsv, separator], { input, encoding: 'utf8' }));
