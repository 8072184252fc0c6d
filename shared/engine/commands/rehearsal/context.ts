import type { RunLine } from '../../../model/run/lines/run-line.ts';
import type { CommandContext } from '../records/context.ts';

export interface RehearsalContext extends CommandContext {
  readonly line: RunLine;
  /** The outputs that the line still waits for. */
  readonly pending: readonly string[];
}
