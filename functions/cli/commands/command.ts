import type { Backend } from '../backends/backend.ts';
import type { Surroundings } from '../model/context.ts';
import type { Answer } from '../model/result.ts';

export interface CommandContext extends Surroundings {
  readonly backend: Backend;
}

/** A command returns its result as data and never prints. @throws LockkeeperError, Interrupted */
export type CommandHandler<I> = (input: I, context: CommandContext) => Answer | Promise<Answer>;
