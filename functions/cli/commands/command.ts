import type { Backend } from '../backends/backend.ts';
import type { Context } from '../model/context.ts';
import type { Input } from '../model/input.ts';
import type { CommandResult } from '../model/result.ts';

export interface CommandContext extends Context {
  readonly backend: Backend;
}

/** For a command that runs other commands. Importing `execute` would form a cycle through the command table. */
export interface FrontEndContext extends Context {
  readonly execute: (name: string, input: Input, context: Context) => Promise<CommandResult>;
}

/** A command returns its result as data and never prints. @throws LockkeeperError, Interrupted */
export type CommandHandler<I, Extra = unknown> = (
  input: I,
  context: CommandContext & Extra,
) => CommandResult | Promise<CommandResult>;
