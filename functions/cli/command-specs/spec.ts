import type { Option } from 'commander';
import type { CommandHandler } from '../commands/command.ts';
import type { FrontEndContext } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import type { Selectors } from '../selectors/declarations.ts';

export interface CommandSpec {
  readonly summary: string;
  readonly details?: string;
  readonly arguments?: readonly Positional[];
  readonly options?: readonly Option[];
  readonly selectors: Selectors;
  /** Each example is the text after the command's name. */
  readonly examples: readonly string[];
  /**
   * `write` (the default) is refused locally if the repository belongs to an installation. `read` is always allowed.
   * `files` commands work on files, and check the target themselves if they need the backend.
   */
  readonly access?: 'write' | 'read' | 'files';
  readonly load: () => Promise<CommandHandler<never, FrontEndContext>>;
}

export interface Positional {
  readonly field: keyof Invocation;
  readonly usage: string;
  readonly help: string;
  readonly choices?: readonly string[];
}
