import { type HintFlags, readerOf } from '../../queries/reader.ts';
import type { CommandResult } from '../../queries/result.ts';
import type { Invocation } from '../model/input.ts';
import type { Console } from './console.ts';
import { buildEnvelope } from './envelope.ts';
import { errorText } from './problem-text.ts';

/** Prints a command's result as text or as a JSON envelope. On a terminal, diagnostics come last so that they stay in view. */
export function printResult(
  console: Console,
  { command, json, ...flags }: Pick<Invocation, 'command' | 'json'> & HintFlags,
  result: CommandResult,
): void {
  const { screen } = console;
  const interactive = !json && screen.columns !== undefined;
  if (!interactive) printDiagnostics(console, result);
  // Without a subcommand's name, as after an error.
  if (json) console.document(buildEnvelope(command.replace(/ .*/, ''), result, readerOf({ ...flags, command })));
  else for (const piece of result.pieces?.(screen) ?? [result.text(screen)]) console.result(piece);
  if (!json && result.commandOutput) console.result(result.commandOutput);
  if (interactive) printDiagnostics(console, result);
}

export function printDiagnostics(console: Console, result: CommandResult): void {
  const { error, notes = [] } = result.diagnostics?.(console.screen) ?? {};
  if (error) console.error((screen) => errorText(error, screen));
  for (const note of notes) console.note(note);
}
