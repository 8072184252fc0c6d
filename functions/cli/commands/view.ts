import type { State } from '../backends/backend.ts';
import type { Input, Invocation } from '../model/input.ts';
import type { CommandResult } from '../model/result.ts';
import type { HintFlags } from '../output/next-command.ts';
import type { CommandHandler } from './command.ts';

/** The open state and the arguments of a read-only command. */
export interface View extends State, Pick<Invocation, 'run' | 'digest' | 'other' | 'full' | 'output'> {
  /** The flags to repeat in suggested commands. */
  readonly flags: HintFlags;
}

/** Turns a query of the state into a command. */
export function readCommand<I extends Input>(query: (view: View) => Promise<CommandResult>): CommandHandler<I> {
  return (input, { backend }) =>
    backend.read(({ store, repository }) => query({ ...input, store, repository, flags: input }));
}
