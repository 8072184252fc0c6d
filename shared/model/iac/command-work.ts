import type { CommandStep, JobWork } from './tool-work.ts';

export type { CommandText } from './tool-work.ts';

/**
 * The input of a command's job. `environment` is empty, because `setup` must not see what the command gets. The job
 * reports like a stack's apply without changes, so whoever stops an abandoned job can read its result.
 */
export interface CommandWork extends JobWork {
  readonly tool: 'command';
  /** `plan`: a rehearsal, which runs the command on a copy of its database. */
  readonly do: 'run' | 'plan';
  readonly setup?: CommandStep;
  readonly command: CommandStep;
  /** Names of the variables that hold the only PostgreSQL servers it may connect to. */
  readonly connectsTo?: readonly string[];
  /** The line's `migrations`, to compare with the tool's table on the server of `connectsTo`. */
  readonly migrations?: readonly string[];
  /** What the command must write to the file that `LOCKKEEPER_OUTPUT` names. */
  readonly outputs: Readonly<Record<string, { readonly sensitive: boolean }>>;
}

/**
 * The environment variable with the path of the file that a command writes its outputs to. `destroy` receives each
 * recorded output as `LOCKKEEPER_OUTPUT_<NAME>`.
 */
export const outputVariable = 'LOCKKEEPER_OUTPUT';
