import type { Reader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import type { AdviceParts } from '../../../shared/errors/advice.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import type { Redactor } from '../../../shared/redact/redactor.ts';
import type { CommandResult } from '../../queries/result.ts';
import type { Input, Invocation } from './input.ts';

export interface Progress {
  /** Reports the current step, such as "Applying", and a detail such as "2 of 5 lines". */
  show(step: string, detail?: string): void;
  /** Erases the progress line before other output. */
  clear(): void;
}

/** Callbacks through which a command reports while it runs. The receiver must mask secrets with the context's redactor. */
export interface Reporter {
  readonly note: (text: string) => void;
  readonly progress: Progress;
}

/** What a front end supplies to commands and backends in place of process state. */
export interface Context {
  /** The project folder. Relative paths in the input are resolved against it. */
  readonly cwd: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly reporter: Reporter;
  /** Who reads the notes. `execute` sets it from the command's flags. */
  readonly reader: Reader;
  readonly redactor: Redactor;
  /** Aborting stops the wait for a run. It does not cancel the run. */
  readonly signal: AbortSignal;
  /** Receives the local workers' debug log. */
  readonly log: (message: string, error?: unknown) => void;
  /** Lockkeeper's version. */
  readonly version: string;
  /** Set for a command or tool that promises no changes. It then executes no run but its own. */
  readonly readOnly?: boolean;
  /** A user typed the command at the CI host. */
  readonly isTyped?: boolean;
  /** The command that a user typed at the CI host, in a job that has passed the environment's protection rules. */
  readonly reviewedCommand?: string;
  /** Opens the input that the file name `-` refers to. */
  readonly stdin?: () => NodeJS.ReadableStream;
  /** Unmasked output, for a protocol. `failed` resolves when it can no longer be written. */
  readonly stdout?: { write(text: string): unknown; readonly failed: Promise<unknown>; flush?(): Promise<unknown> };
  /** Runs a program with additional environment variables. Only the command line supplies it, and only to `exec`. */
  readonly runProgram?: (
    file: string,
    args: readonly string[],
    variables: Readonly<Record<string, string>>,
  ) => Promise<ProgramResult>;
}

/** `problem` is set if the program could not be started. */
export interface ProgramResult {
  readonly exit: number;
  readonly problem?: Problem;
}

/** For a command that runs other commands. Importing `execute` would form a cycle through the command table. */
export interface FrontEndContext extends Context {
  readonly execute: (name: string, input: Input, context: Context) => Promise<CommandResult>;
  /** @throws LockkeeperError USAGE */
  readonly parse: (argv: readonly string[]) => Invocation;
}

/** Shows a note that may advise steps. */
export type Note = (...advice: AdviceParts) => void;

export const noteFor =
  ({ reader, reporter }: Pick<Context, 'reader' | 'reporter'>): Note =>
  (...advice) =>
    reporter.note(say(reader, ...advice));
