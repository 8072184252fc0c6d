import { createInterface } from 'node:readline';
import { type LockkeeperError, usageError } from '../../../shared/errors/error.ts';
import { Interrupted } from '../../queries/interrupted.ts';
import type { Context } from '../model/context.ts';

/** Reads one line from the user. @throws Interrupted on Ctrl-C or Ctrl-D. */
export type Prompt = (question: string, options?: { readonly hidden: boolean }) => Promise<string>;

/** Returns undefined unless stdin is a terminal. Questions go to stderr, so that `--json` output stays parseable. */
export function createPrompt(
  { stdin, signal }: Pick<Context, 'stdin' | 'signal'>,
  output: NodeJS.WritableStream = process.stderr,
): Prompt | undefined {
  const input = stdin?.();
  if (!input || !('isTTY' in input && input.isTTY)) return undefined;
  return (question, { hidden } = { hidden: false }) =>
    new Promise((resolve, reject) => {
      // Terminal mode turns the terminal's own echo off, and without an output stream readline echoes nothing either.
      const echo = hidden ? undefined : output;
      const reader = createInterface({ input, output: echo, terminal: true, historySize: 0, prompt: question, signal });
      const lines: string[] = [];
      if (hidden) output.write(question);
      else reader.prompt();
      reader.on('line', (line) => {
        lines.push(line);
        setImmediate(() => reader.close());
      });
      reader.once('close', () => {
        const [first, ...rest] = lines;
        if (hidden || first === undefined) output.write('\n');
        if (first === undefined) reject(new Interrupted(undefined, 'Run the command again to continue.'));
        else if ([...rest, reader.line].some(Boolean)) reject(severalLines());
        else resolve(first.trim());
      });
    });
}

const severalLines = (): LockkeeperError =>
  usageError('The input has several lines and was not used.', {
    verb: 'set-secret',
    to: 'store such a value',
    how: 'and pipe the value to it',
  });

/** Asks a question whose default is no. */
export const confirm = async (prompt: Prompt, question: string): Promise<boolean> =>
  /^y(es)?$/i.test(await prompt(`${question} [y/N] `));
