import { LockkeeperError } from '../../errors/error.ts';
import type { Outputs } from './resource.ts';

/** The provider accepted an action's request, but the response failed the line's checks. The engine still records how to undo it. */
export class FailedCheck extends LockkeeperError {
  /** Those that the response has. */
  readonly outputs: Outputs;

  constructor(cause: LockkeeperError, outputs: Outputs) {
    super(cause.problem, { cause });
    this.outputs = outputs;
  }
}
