import type { View } from '../../queries/reader.ts';
import type { CommandResult } from '../../queries/result.ts';
import type { Backend } from '../backends/backend.ts';
import type { Context } from '../model/context.ts';
import type { Input } from '../model/input.ts';

export interface CommandContext extends Context {
  readonly backend: Backend;
}

/** A command returns its result as data and never prints. @throws LockkeeperError, Interrupted */
export type CommandHandler<I, Extra = unknown> = (
  input: I,
  context: CommandContext & Extra,
) => CommandResult | Promise<CommandResult>;

/** Turns a query of the state into a command. */
export function readCommand<I extends Input>(query: (view: View) => Promise<CommandResult>): CommandHandler<I> {
  return (input, { backend }) =>
    backend.read(({ store, repository }) => query({ ...input, store, repository, flags: input }));
}
