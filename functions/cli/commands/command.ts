import type { Backend } from '../backends/backend.ts';
import type { Context } from '../model/context.ts';
import type { CommandResult } from '../model/result.ts';

export interface CommandContext extends Context {
  readonly backend: Backend;
}

/** A command returns its result as data and never prints. @throws LockkeeperError, Interrupted */
export type CommandHandler<I> = (input: I, context: CommandContext) => CommandResult | Promise<CommandResult>;
