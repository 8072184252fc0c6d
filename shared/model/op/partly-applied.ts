import { LockkeeperError } from '../../errors/error.ts';
import type { LiveResource } from './resource.ts';

/**
 * A line failed, or its provider became busy, after some of its writes. The engine records them first: later it could not tell a value
 * that the provider hides or reformats from an outside edit.
 */
export class PartlyApplied extends LockkeeperError {
  readonly written: readonly LiveResource[];

  constructor(cause: LockkeeperError, written: readonly LiveResource[]) {
    super(cause.problem, { cause });
    this.written = written;
  }
}
