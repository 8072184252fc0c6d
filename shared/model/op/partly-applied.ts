import { LockkeeperError } from '../../errors/error.ts';
import type { LiveResource } from './resource.ts';

/**
 * A provider became busy after some writes of a line. The engine records them before it requeues the job: the next attempt could not
 * tell a value that the provider hides from an outside edit.
 */
export class PartlyApplied extends LockkeeperError {
  readonly written: readonly LiveResource[];

  constructor(cause: LockkeeperError, written: readonly LiveResource[]) {
    super(cause.problem, { cause });
    this.written = written;
  }
}
